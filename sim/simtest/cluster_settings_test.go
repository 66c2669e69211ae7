package simtest

import (
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/testkit/sweep"
	"trial/sim/verdict"
)

var plainTopic = []Topic{{Name: "orders"}}

func TestRunWithoutFaultsHasKafkasDefaults(t *testing.T) {
	for seed := range uint64(30) {
		c := Config{Topics: plainTopic}.ofRun()
		p, err := c.PlanOf(seed)
		must(t, err)
		if d := c.Differences(&p); len(d) > 0 || p.Buggify || time.Duration(p.Net.TCPTimeout) < time.Minute {
			t.Fatalf("seed %d: %v, buggify %v, TCP timeout %v", seed, d, p.Buggify, p.Net.TCPTimeout)
		}
		for _, c := range []Config{{RandomConfigs: true}, {Faults: Brokers}, {Faults: Budget}, {Faults: Unbounded}} {
			c.Topics = plainTopic
			if p, _ := c.ofRun().PlanOf(seed); p.Setting("replica.lag.time.max.ms") == "" {
				t.Fatalf("seed %d of %+v has no random configs", seed, c)
			}
		}
	}
}

func TestRandomConfigsAcceptTheLargestRecordAndStillRollSegments(t *testing.T) {
	Run(t, Config{Topics: plainTopic, RandomConfigs: true, Seeds: 4}, func(c *Cluster) {
		shop := c.Producer("shop")
		sent := shop.Send("orders", "", strings.Repeat("x", 1_048_400))
		c.Await(shop.Settled())
		c.Check(sent.Acked(), "the record failed: %v", sent.Err())
		p := c.Stage().Plan()
		c.Check(plan.ConfigValue(p.Topics[0].Configs, "segment.index.bytes") != "", "the topic has no random segment size")
	})
}

func TestTopicsGetTheDefaultsInSet(t *testing.T) {
	cfg := Config{
		Topics: []Topic{{Name: "orders"}, {Name: "own", Partitions: 2, Replicas: 3}}, Idle: true, Seeds: 1,
		Set: map[string]string{"default.replication.factor": "1", "num.partitions": " 6", "max.message.bytes": "200"},
	}
	Run(t, cfg, func(c *Cluster) {
		c.Check(c.CreateTopic(Topic{Name: "later"}) == nil, "the topic was not created")
		c.Calm()
		got := map[string][2]int{}
		for _, name := range []string{"orders", "own", "later"} {
			got[name] = [2]int{c.Partitions(name), len(c.ISR(name, 0))}
		}
		diff := cmp.Diff(map[string][2]int{"orders": {6, 1}, "own": {2, 3}, "later": {6, 1}}, got)
		c.Check(diff == "", "partitions and replicas (-want +got):\n%s", diff)
		shop := c.Producer("shop")
		sent := shop.Send("later", "", strings.Repeat("x", 300))
		c.Await(shop.Settled())
		c.Check(!sent.Acked(), "max.message.bytes does not apply to a later topic")
	})
}

// otherValue returns a valid value of a config that differs from its default and from what a seed would choose.
func otherValue(d configs.Def) (string, bool) {
	candidates := slices.Clone(d.Words())
	if n := configs.Whole(d.Default); d.Check(strconv.FormatInt(n, 10)) == nil {
		candidates = append(candidates, strconv.FormatInt(n+1, 10), strconv.FormatInt(n-1, 10), "7")
	}
	i := slices.IndexFunc(candidates, func(v string) bool { return v != d.Default && d.Check(v) == nil })
	if i < 0 {
		return "", false
	}
	return candidates[i], true
}

// effectiveValues returns the values that a broker uses for itself and for the first topic of a plan.
func effectiveValues(p *plan.Plan) map[string]string {
	values, look := p.BrokerSettings(), configs.Lookup{Image: image.Empty(), Node: -1, Static: p.BrokerSettings()}
	for _, d := range configs.Topics() {
		values["topic "+d.Name] = look.Inherited(&d).Value
	}
	for _, s := range p.Topics[0].Configs {
		values["topic "+s.Key] = s.Value
	}
	return values
}

// Whatever a setting changes in a cluster with Kafka's defaults, it must also change among random settings.
func TestNoRandomSettingOverridesAGivenOne(t *testing.T) {
	base, err := Config{Topics: plainTopic}.ofRun().PlanOf(0)
	must(t, err)
	defaults, checked := effectiveValues(&base), 0
	for i, d := range slices.Concat(configs.Brokers(), configs.Topics()) {
		value, ok := otherValue(d)
		c := Config{Topics: plainTopic, Set: map[string]string{d.Name: value}}
		plain, err := c.ofRun().PlanOf(0)
		if !ok || err != nil { // Kafka refuses some values beside its other defaults
			continue
		}
		want := effectiveValues(&plain)
		if want[d.Name] != value && want["topic "+d.Name] != value {
			t.Errorf("%s=%s is not in the plan", d.Name, value)
		}
		for n := range sweep.Runs(t, 1) {
			seed := uint64(i+n) % 3
			c.Faults = []Faults{Brokers, Budget, Unbounded}[seed]
			p, err := c.ofRun().PlanOf(seed + 3*uint64(i))
			if err != nil {
				t.Fatalf("%s=%s is refused beside random settings: %v", d.Name, value, err)
			}
			got := effectiveValues(&p)
			for key := range want {
				if want[key] != defaults[key] && got[key] != want[key] {
					t.Errorf("%s=%s, seed %d: %s is %s, want %s", d.Name, value, p.Seed, key, got[key], want[key])
				}
			}
			if strings.HasSuffix(d.Name, "segment.bytes") && !strings.Contains(d.Name, "metadata") && got["topic segment.index.bytes"] != defaults["topic segment.index.bytes"] {
				t.Errorf("%s=%s, seed %d: a random index size rolls segments earlier", d.Name, value, p.Seed)
			}
		}
		checked++
	}
	if checked < 280 {
		t.Errorf("only %d configs were checked", checked)
	}
}

func TestRandomSettingsGiveWayToOnesThatTheyContradict(t *testing.T) {
	set := map[string]string{"replica.fetch.wait.max.ms": "20000", "broker.heartbeat.interval.ms": "4000"}
	for seed := range uint64(20) {
		p, err := Config{Topics: plainTopic, Faults: Budget, Set: set}.ofRun().PlanOf(seed)
		must(t, err)
		if got := time.Duration(p.SessionTimeout()); got != 9*time.Second {
			t.Fatalf("seed %d has the session timeout %v", seed, got)
		}
	}
}

// notesOf runs one seed, and returns the notes on input that it ignored.
func notesOf(t *testing.T, cfg Config, fn func(*Cluster)) []verdict.Note {
	cfg.Idle, cfg.Strict, cfg.Seeds = true, true, 1
	r := newRunner(t.Name(), cfg, fn)
	r.NewExecutor(t).RunAll()
	return r.Ignored.List()
}

func TestSettingsThatAreNotSimulatedGetANote(t *testing.T) {
	cfg := Config{
		Set:    map[string]string{"num.io.threads": "4", "ssl.client.auth": "required", "default.replication.factor": "5", "log.retention.hours": "1"},
		Topics: []Topic{{Name: "orders", Set: map[string]string{"local.retention.ms": "5000"}}},
		Groups: []Group{{Name: "billing", Set: map[string]string{"streams.num.warmup.replicas": "1", "share.delivery.count.limit": "3"}}},
	}
	notes := notesOf(t, cfg, func(c *Cluster) { must(t, c.SetTopicConfig("orders", "local.retention.bytes", "1000")) })
	got := xslices.Map(notes, func(n verdict.Note) string { return strings.Fields(n.Text)[0] })
	want := []string{"default.replication.factor=5", "local.retention.bytes", "local.retention.ms", "num.io.threads", "ssl.client.auth", "streams.num.warmup.replicas"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the notes are about (-want +got):\n%s", diff)
	}
}

func TestAFaultFromConfigPlanThatNeverFiresGetsANote(t *testing.T) {
	written, err := faults.Parse("3s kill leader of order-0 for 1s\n4s pause n1 for 1s\n20s pause n2 for 1s")
	must(t, err)
	cfg := Config{Topics: plainTopic, Plan: func(p *plan.Plan) { p.Faults = append(p.Faults, written...) }}
	notes := notesOf(t, cfg, func(c *Cluster) { c.RunFor(10 * time.Second) })
	if len(notes) != 2 || !strings.Contains(notes[0].Text, written[0].String()) || !strings.Contains(notes[1].Text, written[2].String()) {
		t.Errorf("got the notes %v, want one for the first and one for the last fault", notes)
	}
}

func TestEveryFieldOfTheConfigArrives(t *testing.T) {
	for field := range reflect.TypeFor[Config]().Fields() {
		var cfg Config
		switch v := reflect.ValueOf(&cfg).Elem().FieldByName(field.Name); v.Kind() {
		case reflect.Interface:
			v.Set(reflect.ValueOf(GoEngine{}))
		case reflect.Func:
			v.Set(reflect.MakeFunc(field.Type, nil))
		case reflect.Map:
			v.Set(reflect.MakeMap(field.Type))
		case reflect.Slice:
			v.Set(reflect.MakeSlice(field.Type, 1, 1))
		case reflect.Bool:
			v.SetBool(true)
		default:
			v.Set(reflect.ValueOf(1).Convert(field.Type))
		}
		if got := reflect.ValueOf(cfg.internal()).FieldByName(field.Name); !got.IsValid() || got.IsZero() {
			t.Errorf("Config.%s has no effect", field.Name)
		}
	}
}
