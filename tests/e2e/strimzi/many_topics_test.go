package strimzi

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"trial/sim/cluster/run"
	"trial/sim/strimzi"
	"trial/tests/internal/suite"
)

// manyTopics returns the shop with n topics.
func manyTopics(t testing.TB, n int) *strimzi.Cluster {
	shop, err := os.ReadFile(suite.Path("sim/strimzi/testdata/shop-persistent.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	var topics strings.Builder
	for i := range n {
		fmt.Fprintf(&topics, "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata: {name: t%d, labels: {strimzi.io/cluster: shop}}\nspec: {partitions: 12}\n", i)
	}
	c, err := strimzi.Load(strimzi.File{Name: "shop.yaml", Data: shop}, strimzi.File{Name: "topics.yaml", Data: []byte(topics.String())})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// runFirst runs the first question of a cluster.
func runFirst(t testing.TB, c *strimzi.Cluster) (strimzi.Question, run.Result) {
	q := c.Questions(3)[0]
	p, err := c.Plan(q, 1, 3)
	if err != nil {
		t.Fatal(err)
	}
	r := run.Run(p, q.RunOptions(&p))
	if r.Failed() {
		t.Fatal(r.Sentence())
	}
	return q, r
}

// With many topics each is written less often. One topic with a single replica must still decide the verdict.
func TestOneWeakTopicAmongManyIsFound(t *testing.T) {
	c := manyTopics(t, 300)
	for i := range 3 { // so that the broker that fails is likely to have one of them
		c.Topics[100*i].Replicas = 1
		c.Topics[100*i+1].Replicas = 1
	}
	q, r := runFirst(t, c)
	if a := c.Judge(q, []run.Result{r}); a.Word == strimzi.Survives || r.Events > 300_000 {
		t.Errorf("%s after %d events", a.Word, r.Events)
	}
}

// BenchmarkManyTopics runs one question. Its time should grow no faster than the number of topics.
func BenchmarkManyTopics(b *testing.B) {
	for _, n := range []int{50, 500} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			c := manyTopics(b, n)
			for b.Loop() {
				_, r := runFirst(b, c)
				b.ReportMetric(float64(r.Events), "events")
			}
		})
	}
}
