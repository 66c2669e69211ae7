// Package described runs engines whose descriptions have services and images (sim/service/enginefile). The test binary is their broker.
package described
