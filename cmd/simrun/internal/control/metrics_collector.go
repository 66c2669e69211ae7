package control

import (
	"net/http"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"trial/engine/kafka"
	"trial/host/serve"
)

// metricsHandler serves the metrics of a cluster and of its process, under the names of Strimzi's dashboards and alerts.
func metricsHandler(c *serve.Cluster) http.Handler {
	reg := prometheus.NewRegistry()
	reg.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}), collector{c})
	return promhttp.HandlerFor(reg, promhttp.HandlerOpts{ErrorHandling: promhttp.ContinueOnError}) // one bad name of a group hides nothing else
}

// collector reads the metrics of every running node at each scrape.
type collector struct{ cluster *serve.Cluster }

// Describe sends nothing, which makes the collector unchecked: it creates its descriptions during a scrape.
func (collector) Describe(chan<- *prometheus.Desc) {}

// Collect copies the state of each node in one event of its event loop, and does everything else outside of it.
func (c collector) Collect(out chan<- prometheus.Metric) {
	s := &scrape{out: out, descs: map[string]*prometheus.Desc{}}
	var nodes []*node
	ids := c.cluster.IDs()
	for _, id := range ids {
		var n *node
		if c.cluster.Do(id, func(b *kafka.Broker) { n = readNode(id, b) }) == nil { // else it has ended or is paused
			nodes = append(nodes, n)
			s.node(n)
		}
	}
	s.cluster(nodes, ids)
	s.processIO()
}

// scrape sends the samples of one scrape.
type scrape struct {
	out   chan<- prometheus.Metric
	descs map[string]*prometheus.Desc
}

// labels are the labels of a sample.
type labels struct{ names, values []string }

func label(name, value string) labels { return labels{}.and(name, value) }

// and returns the labels with one more. Clients may send any bytes as a name, and Prometheus needs UTF-8.
func (l labels) and(name, value string) labels {
	n := len(l.names)
	return labels{append(l.names[:n:n], name), append(l.values[:n:n], strings.ToValidUTF8(value, "\uFFFD"))}
}

// put sends a sample. A name that ends with _total is that of a counter.
func put[V int | int32 | int64 | float64](s *scrape, name string, l labels, value V, help string) {
	if s.descs[name] == nil {
		s.descs[name] = prometheus.NewDesc(name, help, l.names, nil)
	}
	kind := prometheus.GaugeValue
	if strings.HasSuffix(name, "_total") {
		kind = prometheus.CounterValue
	}
	s.out <- prometheus.MustNewConstMetric(s.descs[name], kind, float64(value), l.values...)
}

// flag returns 1 for true.
func flag(b bool) int {
	if b {
		return 1
	}
	return 0
}
