package checks

import "slices"

// RuleInfo describes one rule of Trial: a guarantee that every run checks.
type RuleInfo struct {
	Code string // "W13"; plans, traces and JSON output contain it
	Name string // what a violation is, in a few words: "committed records truncated"
	Area Area
	// Class says whether a violation fails the run of a described engine.
	Class Class
	// Promise is the guarantee, as Markdown.
	Promise string
	// Source is where the guarantee comes from: a KIP, a ticket, or a class or config of Apache Kafka. Markdown, may be
	// empty.
	Source string
	// Packages are the packages below trial/checks that check the rule.
	Packages []string
	// Needs are the states of logs without which Kafka does not give the guarantee. The checkers of histories go on without
	// them, because they compare only within an era.
	Needs []Need
}

// Class is what the violation of a rule means for a described engine: a broker other than Trial's own and Apache Kafka.
// Those two fail with both classes.
type Class string

// The classes.
const (
	Guarantee  Class = "guarantee"  // the run fails
	Difference Class = "difference" // the run lists a difference from Kafka, and goes on
)

// ClassOf returns the class of a rule. One that is not in the table is a guarantee.
func ClassOf(code string) Class {
	for i := range ruleTable {
		if ruleTable[i].Code == code {
			return ruleTable[i].Class
		}
	}
	return Guarantee
}

// Area is a group of rules: a table in docs/reference/rules.md or checks/README.md.
type Area string

// The areas.
const (
	AreaLog             Area = "log"             // the log of a partition, as clients see it
	AreaLinearizability Area = "linearizability" // one order of all operations
	AreaTransactions    Area = "transactions"
	AreaGroups          Area = "groups"      // consumer groups
	AreaShares          Area = "shares"      // share groups
	AreaReplication     Area = "replication" // replicas, controllers and files
	AreaAccess          Area = "access"      // who may do what
	AreaResponses       Area = "responses"   // refusals and descriptions
	AreaProgress        Area = "progress"    // after all faults have ended
	AreaConvergence     Area = "convergence" // equal replicas in an idle cluster
	AreaDesign          Area = "design"      // parts of other rules, which a described engine may do differently
	AreaZooKeeper       Area = "zookeeper"   // an ensemble without brokers
	AreaRun             Area = "run"         // failures of the run itself, which refer to no guarantee of Kafka
)

// Rules returns all rules of Trial, in the order of the manual.
func Rules() []RuleInfo { return slices.Clone(ruleTable) }

// RuleTitle returns the code of a rule and its name, as failures print them: "W13 committed records truncated".
// For a rule that is not in the table, such as one of a user's own checker, it returns only the code.
func RuleTitle(code string) string {
	for i := range ruleTable {
		if ruleTable[i].Code == code {
			return code + " " + ruleTable[i].Name
		}
	}
	return code
}
