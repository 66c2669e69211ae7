package plan

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"trial/client"
	"trial/clock"
	"trial/engine/kafka"
)

// ShareVerb is the action that starts a member of a share group.
const ShareVerb = "share-consumer"

// StartsClient reports whether the action starts a client, which has the name Args[0].
func (a *Action) StartsClient() bool {
	return a.Verb == "producer" || a.Verb == "consumer" || a.Verb == ShareVerb
}

// ShareWork is what a share consumer does with the records of a poll.
type ShareWork struct {
	Time      clock.Duration // for each record
	Early     bool           // it accepts the records before the work
	Fails     string         // the key or the value of the records for which the work fails, "all" or "none"
	OnFailure client.Acknowledgement
}

var shareWorkSettings = []string{"topics", "time", "commit", "fails", "on.failure"}

// Outcome returns the acknowledgement for a record.
func (w *ShareWork) Outcome(key, value []byte) client.Acknowledgement {
	if w.Fails == "all" || w.Fails != "none" && (w.Fails == string(key) || w.Fails == string(value)) {
		return w.OnFailure
	}
	return client.Accept
}

// SetShareWork reads the settings of the work.
func (a *Action) SetShareWork(w *ShareWork) error {
	timed := Work{Time: w.Time, Commit: CommitModes[0]}
	if commit := a.Value("commit", "after"); commit != "after" && commit != "before" {
		return fmt.Errorf("commit=%s: a share consumer acknowledges the records of a poll after or before it processes them", commit)
	} else if err := a.SetWork(&timed); err != nil {
		return err
	}
	w.Time, w.Early, w.Fails = timed.Time, w.Early || timed.Commit == "before", cmp.Or(a.Value("fails", w.Fails), "none")
	if v := a.Value("on.failure", ""); v != "" {
		if w.OnFailure, _ = client.ParseAcknowledgement(v); w.OnFailure != client.Release && w.OnFailure != client.Reject {
			return fmt.Errorf("on.failure=%s: it must be release or reject", v)
		}
	}
	w.OnFailure = cmp.Or(w.OnFailure, client.Release)
	return nil
}

func shareConfigs(c *client.ShareConfig) []clientConfig {
	return append(commonConfigs(&c.Config),
		textConfig("group.id", &c.GroupID),
		oneOf("share.acknowledgement.mode", &c.Explicit, []string{"implicit", "explicit"}, []bool{false, true}),
		oneOf("share.acquire.mode", &c.RecordLimit, []string{"batch_optimized", "record_limit"}, []bool{false, true}),
		msConfig("max.poll.interval.ms", &c.MaxPollInterval),
		intConfig("max.poll.records", &c.MaxPollRecords),
		msConfig("default.api.timeout.ms", &c.APITimeout),
		msConfig("fetch.max.wait.ms", &c.FetchMaxWait),
		intConfig("fetch.min.bytes", &c.FetchMinBytes),
		intConfig("fetch.max.bytes", &c.FetchMaxBytes),
		textConfig("client.rack", &c.Rack),
	)
}

// ShareSetting reports whether the action that starts a share consumer takes a setting.
func ShareSetting(key string) bool {
	return slices.Contains(shareWorkSettings, key) || slices.Contains(configNames(shareConfigs(&client.ShareConfig{})), key)
}

// ShareConsumer applies the settings of the action to a configuration with Kafka's defaults. Unlike Java's, the consumer
// acknowledges explicitly by default, so that it can release and reject records.
func (a *Action) ShareConsumer(c *client.ShareConfig) (w ShareWork, err error) {
	c.Topics, c.Explicit = strings.Split(a.Value("topics", ""), ","), true
	if a.Value("auto.offset.reset", "") != "" {
		return w, fmt.Errorf("auto.offset.reset is a config of the share group; write: config group %s share.auto.offset.reset=earliest", a.Value(groupID, ""))
	}
	if err := cmp.Or(setClientConfigs(a.With, shareConfigs(c), shareWorkSettings), a.SetShareWork(&w)); err != nil {
		return w, err
	}
	return w, c.Validate()
}

// CheckShareGroups returns an error if the brokers of the plan do not serve share groups.
func (p *Plan) CheckShareGroups() error {
	switch {
	case p.Engine == nil && p.Release() != kafka.Release44:
		return errors.New("share groups need the release 4.4; write the line: kafka 4.4")
	case p.Engine != nil && !p.Engine.Since(4, 2):
		return errors.New("share groups need Kafka 4.2 or later")
	}
	return nil
}
