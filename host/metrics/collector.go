package metrics

import (
	"net/http"
	"strconv"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"trial/engine/kafka"
	"trial/host/serve"
)

// Handler serves the metrics of a cluster and of its process.
func Handler(c *serve.Cluster) http.Handler {
	reg := prometheus.NewRegistry()
	reg.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}), &collector{c, descriptions()})
	return promhttp.HandlerFor(reg, promhttp.HandlerOpts{})
}

// collector reads the metrics of every running broker at each scrape.
type collector struct {
	cluster *serve.Cluster
	descs   map[string]*prometheus.Desc
}

// descriptions creates one description for each metric in the broker's list.
func descriptions() map[string]*prometheus.Desc {
	d := map[string]*prometheus.Desc{}
	(&kafka.Metrics{}).Each(func(name string, _ bool, _ int64) {
		d[name] = prometheus.NewDesc(name, "Kafka's metric of that name, of one broker.", []string{"broker"}, nil)
	})
	return d
}

// Describe sends the description of every metric.
func (c *collector) Describe(out chan<- *prometheus.Desc) {
	for _, d := range c.descs {
		out <- d
	}
}

// Collect reads the metrics of each broker, in an event of its event loop.
func (c *collector) Collect(out chan<- prometheus.Metric) {
	for _, id := range c.cluster.IDs() {
		var got kafka.Metrics
		if c.cluster.Do(id, func(b *kafka.Broker) { got = b.Metrics() }) != nil {
			continue // this broker has ended; report the others instead of an error
		}
		got.Each(func(name string, counter bool, value int64) {
			kind := prometheus.GaugeValue
			if counter {
				kind = prometheus.CounterValue
			}
			out <- prometheus.MustNewConstMetric(c.descs[name], kind, float64(value), strconv.Itoa(int(id)))
		})
	}
}
