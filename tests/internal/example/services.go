package example

import (
	"testing"

	"trial/tests/internal/suite"
)

// The arguments of simrun try begin with one of these texts.
const (
	Copies   = "--in orders --out invoices "
	Payments = "--in orders --calls /charge --promise once -- node "
	labels   = "--in orders --out labels --group-config shipping:share.auto.offset.reset=earliest "
	totals   = "--in orders --out totals --promise once --volume state "
)

const java, requirements = "-- java -cp 'target/*' ", Pip + "-r requirements.txt"

// Service is a row of the table in examples/programs/README.md.
type Service struct {
	Name          string
	folder, build string
	Faulty, Fixed string // the arguments of simrun try
	Failure       string // a pattern for the report about the mistake; see Result.Expect
}

// The failures of the examples.
const (
	lost     = "broken: {kind: lost}"
	repeated = "broken: {kind: repeated}"
	accepted = "broken: {kind: lost, events: [{kind: share-ack, outcome: accept}]}"
)

// Services has all examples with a mistake. The slowest ones are first, so that parallel tests end together.
var Services = []Service{
	{"Spring Boot with PostgreSQL", "spring", Maven, "trial.yaml", "fixed.yaml", repeated},
	{"Kafka Streams", "streams", Maven, totals + java + "Totals", totals + java + "TotalsFixed", repeated},
	{"Java", "java", Maven, Copies + java + "Billing", Copies + java + "BillingFixed", lost},
	{"Java with a share group", "java", Maven, labels + java + "Shipping", labels + java + "ShippingFixed", accepted},
	{"Node", "node", Npm, Payments + "payments.mjs", Payments + "payments-fixed.mjs", lost},
	{"Python", "python", requirements, Copies + "-- venv/bin/python billing.py", Copies + "-- venv/bin/python billing_fixed.py", lost},
	{"Go", "billing", "", Copies + "-- go run .", Copies + "-- go run ./fixed", lost},
	{"Go with a share group", "shipping", "", labels + "-- go run .", labels + "-- go run ./fixed", accepted},
}

// IsGo reports whether simrun builds the service itself.
func (s Service) IsGo() bool { return s.build == "" }

// Build returns the folder in which the arguments work. For Go that is the original, so a trial needs the flag --artifacts.
func (s Service) Build(t testing.TB) string {
	t.Helper()
	if s.IsGo() {
		return suite.Path("examples/programs", s.folder)
	}
	return Build(t, "examples/programs/"+s.folder, s.build)
}
