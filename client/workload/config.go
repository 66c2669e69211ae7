package workload

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"trial/client"
	"trial/clock"
	"trial/internal/data/xslices"
)

// Role is the kind of a client.
type Role int

// The roles.
const (
	Setup       Role = iota + 1 // creates the topics
	Producer                    // sends records
	Consumer                    // reads from the beginning, repeatedly
	Lister                      // queries first and last offsets
	Admin                       // creates, alters and deletes other topics than the main ones
	Deleter                     // deletes the first records of partitions
	Mover                       // moves replicas between the log directories of their brokers
	Compacter                   // changes the topics to cleanup.policy=compact
	Operator                    // reassigns partitions and elects preferred leaders
	Worker                      // reads as a member of a group, and writes one record for each record read
	Transactor                  // writes transactions, and aborts some
	Keeper                      // sets and deletes the offsets of a group without members
	Dumper                      // reads everything once, at the end
	AccessAdmin                 // changes ACLs, passwords and quotas
	Prober                      // sends requests without an effect, as users whose permissions change
	Requester                   // sends random requests of every API
	Sharer                      // reads as a member of a share group
	ShareAdmin                  // configures, describes and resets a share group
	ZNodes                      // changes and reads the znodes of ZooKeeper
	Zombie                      // sends requests with old and future epochs, and misses the timeouts of its group

	lastRole = Zombie
)

var roleNames = [...]string{Setup: "setup", Producer: "producer", Consumer: "consumer", Lister: "lister", Admin: "admin", Deleter: "deleter", Mover: "mover", Compacter: "compacter", Operator: "operator", Worker: "worker", Transactor: "transactor", Keeper: "keeper", Dumper: "dumper", AccessAdmin: "access-admin", Prober: "prober", Requester: "requester", Sharer: "sharer", ShareAdmin: "share-admin", ZNodes: "znodes", Zombie: "zombie"}

// String returns the role's name in a plan.
func (r Role) String() string {
	if r < Setup || r > lastRole {
		return "role" + strconv.Itoa(int(r))
	}
	return roleNames[r]
}

// NeedsUsers reports whether the role works only in a cluster with users.
func (r Role) NeedsUsers() bool { return r == AccessAdmin || r == Prober }

// ParseRole parses a role's name.
func ParseRole(s string) (Role, error) {
	for r := Setup; r <= lastRole; r++ {
		if roleNames[r] == s {
			return r, nil
		}
	}
	return 0, fmt.Errorf("unknown role %q; known are %s", s, strings.Join(roleNames[1:], ", "))
}

// Config has the settings of one client as a plan prints, parses and shrinks them: one list of
// integers for all roles, with their names and defaults in a plan. The roles read them as types of
// their own, which describe them: CommonSettings, ProducerSettings, and so on. A role ignores the
// fields that its types do not have. A new setting needs a field here and one in the type of its role.
type Config struct {
	Role Role

	// CommonSettings and SetupSettings
	Topics        int `plan:"topics" default:"1"`
	Partitions    int `plan:"partitions" default:"1"`
	StartMs       int `plan:"start.ms"`
	UntilMs       int `plan:"until.ms"`
	Replicas      int `plan:"replicas" default:"3"`
	MinISR        int `plan:"min.isr" default:"2"`
	Unclean       int `plan:"unclean"`
	SegmentBytes  int `plan:"segment.bytes"`
	SegmentMs     int `plan:"segment.ms"`
	FlushMessages int `plan:"flush.messages"`
	MaxMessage    int `plan:"max.message.bytes"`

	// ProducerSettings
	Rate           int `plan:"rate" default:"10" max:"1000000"`
	Burst          int `plan:"burst" max:"100000"`
	EaseMs         int `plan:"ease.ms"`
	Records        int `plan:"records"`
	RecordBytes    int `plan:"record.bytes" default:"100" max:"1048576"`
	Huge           int `plan:"huge"`
	Spread         int `plan:"spread"`
	Keys           int `plan:"keys"`
	Deletes        int `plan:"deletes"`
	Acks           int `plan:"acks" default:"-1"`
	Idempotent     int `plan:"idempotent" default:"1"`
	MaxInFlight    int `plan:"max.in.flight" default:"5"`
	BatchBytes     int `plan:"batch.bytes"`
	LingerMs       int `plan:"linger.ms" default:"-1"`
	MaxOutstanding int `plan:"max.outstanding" default:"1000"`
	Sync           int `plan:"sync"`
	DeliveryMs     int `plan:"delivery.ms"`
	Careful        int `plan:"careful"`
	FirstTogether  int `plan:"first.together"`
	FirstSequence  int `plan:"first.sequence"`
	Headers        int `plan:"headers" max:"10000"`
	EdgeBytes      int `plan:"edge.bytes" max:"16777216"`

	// ConsumerSettings
	SessionMs      int `plan:"session.ms"`
	SeekMs         int `plan:"seek.ms"`
	FetchWaitMs    int `plan:"fetch.wait.ms"`
	FetchMinBytes  int `plan:"fetch.min.bytes"`
	FetchBytes     int `plan:"fetch.bytes"`
	PartitionBytes int `plan:"partition.bytes"`
	MaxPoll        int `plan:"max.poll"`
	Committed      int `plan:"committed"`
	Rack           int `plan:"rack"`

	// CommonSettings, ListerSettings, AdminSettings, OperatorSettings and AccessAdminSettings
	EveryMs  int `plan:"every.ms" default:"500"`
	ByTime   int `plan:"by.time"`
	Recent   int `plan:"recent"`
	Describe int `plan:"describe"`
	Reuse    int `plan:"reuse"`
	Voters   int `plan:"voters"`
	Upkeep   int `plan:"upkeep"`
	Throttle int `plan:"throttle"`
	Internal int `plan:"internal"`
	Configs  int `plan:"configs"`
	Few      int `plan:"few"`
	Anew     int `plan:"anew"`
	Recreate int `plan:"recreate"`
	Policies int `plan:"policies"`
	Members  int `plan:"members"`
	Revoke   int `plan:"revoke"`

	// WorkerSettings and TransactorSettings
	Promise        int `plan:"promise"`
	Latest         int `plan:"latest"`
	ThinkMs        int `plan:"think.ms"`
	SlowMs         int `plan:"slow.ms"`
	ResubscribeMs  int `plan:"resubscribe.ms"`
	Pattern        int `plan:"pattern"`
	Input          int `plan:"input"`
	Output         int `plan:"output"`
	Group          int `plan:"group"`
	GroupSessionMs int `plan:"group.session.ms"`
	MaxPollMs      int `plan:"max.poll.ms"`
	Assignor       int `plan:"assignor"`
	Static         int `plan:"static"`
	Notes          int `plan:"notes" max:"1048576"`
	KeepMs         int `plan:"keep.ms"`
	Old            int `plan:"old"`
	TxnID          int `plan:"txn.id"`
	TxnTimeoutMs   int `plan:"txn.timeout.ms"`
	Renewal        int `plan:"renewal"`
	Aborts         int `plan:"aborts"`
	Accounts       int `plan:"accounts" max:"100000"`

	// SharerSettings and ShareAdminSettings
	Explicit    int `plan:"explicit"`
	RecordLimit int `plan:"record.limit"`
	Commits     int `plan:"commits" max:"2"`
	Releases    int `plan:"releases"`
	Rejects     int `plan:"rejects"`
	Renews      int `plan:"renews"`
	Poison      int `plan:"poison"`
	Letters     int `plan:"letters" max:"2"`
	Changes     int `plan:"changes"`
	Resets      int `plan:"resets"`
	Shares      int `plan:"shares"` // of a requester

	// DumperSettings and CommonSettings
	GiveUpMs      int `plan:"give.up.ms" default:"60000"`
	RequestMs     int `plan:"request.ms"`
	RetryMs       int `plan:"retry.ms"`
	ReconnectMs   int `plan:"reconnect.ms"`
	MetadataAgeMs int `plan:"metadata.age.ms"`
	Release       int `plan:"release"`

	Codec     client.Codec    // printed by its name, after the integers
	Protocol  client.Protocol // the same
	Difficult Difficult       // the same
}

// Default returns the defaults of a role.
func Default(role Role) Config {
	c := Config{Role: role}
	for _, f := range fields {
		if f.standard != 0 {
			*f.of(&c) = f.standard
		}
	}
	return c
}

// TopicName returns the name of main topic i: t, u, v, w, x, y, z, t7, t8, ...
func TopicName(i int) string {
	if i < 7 {
		return string(rune('t' + i))
	}
	return "t" + strconv.Itoa(i)
}

// RackName returns the name of rack i, from 1 on: r1, r2, r3, ...; 0 means no rack.
func RackName(i int) string {
	if i == 0 {
		return ""
	}
	return "r" + strconv.Itoa(i)
}

// Field is one setting of a Config, with its name in a plan.
type Field struct {
	Name  string
	Value *int
}

// Fields lists all integers in the order of a plan.
func (c *Config) Fields() []Field {
	return xslices.Map(fields, func(f field) Field { return Field{f.name, f.of(c)} })
}

// field describes an integer of Config: its index, its name in a plan, its default and its limit.
type field struct {
	index    int
	name     string
	standard int
	most     int
}

// of returns a pointer to this integer in c.
func (f field) of(c *Config) *int {
	return reflect.ValueOf(c).Elem().Field(f.index).Addr().Interface().(*int)
}

// fields are all integers of Config. Reading the tags each time would take a large part of the time
// that a plan needs.
var fields = func() (list []field) {
	v := reflect.ValueOf(Config{})
	for i := range v.NumField() {
		if _, ok := v.Field(i).Interface().(int); ok {
			tag := v.Type().Field(i).Tag
			standard, _ := strconv.Atoi(tag.Get("default"))
			most, _ := strconv.Atoi(tag.Get("max"))
			list = append(list, field{i, tag.Get("plan"), standard, cmp.Or(most, math.MaxInt32)})
		}
	}
	return list
}()

// promiseNames are the values of Config.Promise in a plan. Parse also accepts their numbers.
var promiseNames = []string{
	AtLeastOnce: "at-least-once", AtMostOnce: "at-most-once", ExactlyOnce: "exactly-once", AutoCommit: "auto-commit", AutoCommitAsync: "auto-commit-async",
}

// String returns the role and every setting that differs from the role's default, in the form that
// Parse reads: "producer rate=50 acks=1".
func (c Config) String() string {
	d := Default(c.Role)
	var b strings.Builder
	b.WriteString(c.Role.String())
	mine, theirs := c.Fields(), d.Fields()
	for i := range mine {
		switch v := *mine[i].Value; {
		case v == *theirs[i].Value:
		case mine[i].Value == &c.Promise && v >= 0 && v < len(promiseNames):
			b.WriteString(" promise=" + promiseNames[v])
		default:
			fmt.Fprintf(&b, " %s=%d", mine[i].Name, v)
		}
	}
	if c.Codec != d.Codec {
		b.WriteString(" codec=" + c.Codec.String())
	}
	if c.Protocol != d.Protocol {
		b.WriteString(" protocol=" + c.Protocol.String())
	}
	if c.Difficult != 0 {
		b.WriteString(" difficult=" + c.Difficult.String())
	}
	return b.String()
}

// Parse parses the output of String. An unknown name is an error.
func Parse(s string) (Config, error) {
	words := strings.Fields(s)
	if len(words) == 0 {
		return Config{}, fmt.Errorf("the role of the client is missing, as in: client c1 producer")
	}
	role, err := ParseRole(words[0])
	if err != nil {
		return Config{}, err
	}
	c := Default(role)
	for _, w := range words[1:] {
		if err := c.set(w); err != nil {
			return Config{}, fmt.Errorf("client %s: %w", role, err)
		}
	}
	return c, nil
}

func (c *Config) set(word string) error {
	name, value, ok := strings.Cut(word, "=")
	if !ok {
		return fmt.Errorf("%q: write name=number", word)
	}
	switch name {
	case "codec":
		if c.Codec, ok = client.ParseCodec(value); !ok {
			return fmt.Errorf("codec=%s: unknown codec; known are %s", value, strings.Join(client.CodecNames(), ", "))
		}
		return nil
	case "protocol":
		if c.Protocol, ok = client.ParseProtocol(value); !ok {
			return fmt.Errorf("protocol=%s: must be classic or consumer", value)
		}
		return nil
	case "promise":
		if i := slices.Index(promiseNames, value); i >= 0 {
			c.Promise = i
			return nil
		}
		if _, err := strconv.Atoi(value); err != nil {
			return fmt.Errorf("promise=%s: must be one of %s", value, strings.Join(promiseNames, ", "))
		}
	case "difficult":
		var err error
		c.Difficult, err = parseDifficult(value)
		return err
	}
	i := slices.IndexFunc(fields, func(f field) bool { return f.name == name })
	if i < 0 {
		return fmt.Errorf("unknown setting %q", name)
	}
	n, err := strconv.Atoi(value)
	if err != nil {
		return fmt.Errorf("%s: %q is not a number", name, value)
	}
	*fields[i].of(c) = n
	return nil
}

// Validate reports the first setting that no client of the role can have.
func (c *Config) Validate() error {
	for i, f := range c.Fields() {
		if *f.Value < 0 && f.Name != "acks" && f.Name != "linger.ms" {
			return fmt.Errorf("%s=%d must not be negative", f.Name, *f.Value)
		}
		if most := fields[i].most; *f.Value > most {
			return fmt.Errorf("%s=%d: the limit is %d", f.Name, *f.Value, most)
		}
	}
	if c.Protocol != client.ClassicProtocol && c.Role != Worker {
		return fmt.Errorf("protocol=%s: only clients with the role worker are in groups", c.Protocol)
	}
	if c.Pattern != 0 && c.Protocol != client.ConsumerProtocol {
		return fmt.Errorf("pattern=%d needs protocol=consumer", c.Pattern)
	}
	if c.Renewal > int(client.RenewAlways) {
		return fmt.Errorf("renewal=%d: must be 0 (after failed records), 1 (also after a request without response) or 2 (after each transaction)", c.Renewal)
	}
	if c.Role == Worker && (c.Input > c.Topics || c.Output >= c.Topics) {
		return fmt.Errorf("input=%d output=%d: with topics=%d, input is at most %[3]d and output is below that", c.Input, c.Output, c.Topics)
	}
	if c.Role == Sharer && c.Output > 0 && (c.Input == 0 || c.Input > c.Output || c.Output >= c.Topics || c.Promise > AtMostOnce) {
		return fmt.Errorf("input=%d output=%d promise=%d: a sharer writes to a topic after its inputs and below topics=%d, with promise at-least-once or at-most-once", c.Input, c.Output, c.Promise, c.Topics)
	}
	if c.Explicit == 0 && c.Releases|c.Rejects|c.Renews|c.Poison != 0 {
		return fmt.Errorf("releases, rejects, renews and poison need explicit=1: without it a share consumer accepts each record")
	}
	if err := c.checkRelease(); err != nil {
		return err
	}
	if c.Role == Producer {
		s := settings[ProducerSettings](c)
		return s.validate()
	}
	return nil
}

// Numbers reports whether the client has an idempotent producer.
func (c *Config) Numbers() bool {
	return c.Role == Producer && c.Idempotent != 0 && c.Acks == -1 || c.Role == Transactor || c.Role == Worker
}

// Numbering returns the delivery.timeout.ms after which a producer like Java's notices a gap in its
// sequence numbers. It is 0 if the producer notices at once.
func (c *Config) Numbering() clock.Duration {
	if !c.Numbers() || c.Careful != 0 {
		return 0
	}
	d := client.DefaultProducerConfig().DeliveryTimeout
	override(&d, clock.Ms(int64(c.DeliveryMs)))
	return d
}

// FirstAlone reports whether an idempotent producer waits for the response to its first batch.
func (c *Config) FirstAlone() bool {
	s := settings[SendSettings](c)
	return s.firstAlone()
}
