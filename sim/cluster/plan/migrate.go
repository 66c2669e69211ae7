package plan

import (
	"slices"

	"trial/engine/kafka"
	"trial/engine/kafka/control/configs"
)

// firstVersion is the version of the plans that were written before Kafka 4.4 became the default.
const firstVersion = "1"

// IsFirstVersion reports whether the words are those of the line "plan 1".
func IsFirstVersion(words []string) bool {
	return len(words) > 1 && words[0] == "plan" && words[1] == firstVersion
}

// migrate writes out what a plan of version 1 implied on Trial's brokers: release 4.3 unless it has share clients, and with
// that release a restart without the wait for the old session. The plan's own lines win.
func (p *Plan) migrate() {
	if p.Engine != nil {
		return
	}
	if p.Kafka == "" && !p.Shares() {
		p.Kafka = kafka.Release43
	}
	if p.Kafka == kafka.Release43 {
		p.ImplyQuickRestart()
	}
}

// ImplyQuickRestart turns on trial.shutdown.ends.session for a run that was stored when this was the default, unless the plan sets it.
func (p *Plan) ImplyQuickRestart() {
	if p.Setting(configs.ShutdownEndsSession) == "" {
		p.Set(configs.ShutdownEndsSession, "true")
	}
}

// dropMigrated lets a migrated plan move to another engine, which would refuse a setting of Trial's.
func (p *Plan) dropMigrated() {
	if p.Kafka == kafka.Release43 {
		p.Settings = slices.DeleteFunc(slices.Clone(p.Settings), func(s Setting) bool { return s == Setting{configs.ShutdownEndsSession, "true"} })
	}
}
