// Package cluster_test runs generated and written plans on whole clusters, to show that each fault and feature has its effect and
// raises no false alarm. The rules about single runs are tested in sim/cluster/run.
package cluster_test
