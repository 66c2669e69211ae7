package baseline

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/identity"
	"trial/sim/service/known"
)

// ReasonPlaceholder stands for the reason in a printed command.
const ReasonPlaceholder = "REASON"

// IsReason reports whether a text may be a reason. "accepted: false" must not accept a mistake.
func IsReason(text string) bool {
	return !slices.Contains([]string{"", "TRUE", "FALSE", "YES", "NO", ReasonPlaceholder}, strings.ToUpper(strings.TrimSpace(text)))
}

// Kinds has those that the entry for a service may have.
var Kinds = slices.Concat(identity.Symptoms, warnings)

var ruleCode = regexp.MustCompile(`^[A-Z][A-Z\d]*$`)

// isOfBroker reports whether the kind is the code of a rule. The package failure checks the values of such an entry.
func (e Entry) isOfBroker() bool {
	return ruleCode.MatchString(string(e.Kind)) && !slices.Contains(Kinds, identity.Symptom(strings.ToLower(string(e.Kind))))
}

// whyWrong returns the end of a sentence about an entry of a file, or "" if it is right.
func (e Entry) whyWrong() string {
	switch {
	case e.Kind == "":
		return "has no kind:; let simrun keep or simrun accept write the entry"
	case e.Kind == Incomplete && (e.Subject == "" || e.Accepted == ""):
		return "is about a coverage gap, so it needs a subject: and a reason after accepted:; remove it, or run the accept: command from the report"
	case !includes(roles, slices.Sorted(maps.Keys(e.Code))):
		return "has a wrong code:, which needs files after one of " + strings.Join(roles, ", ")
	case e.Accepted == "" && e.Situation == "" && e.Faults == "":
		return "needs a reason after accepted:, or a scenario after found-by:"
	case e.Accepted != "" && !IsReason(e.Accepted):
		return "needs a reason after accepted:; without that line it is a regression case"
	case e.isOfBroker():
		return ""
	case e.Label != "" && !e.FailsNoRun() && (e.Faults == "" || !e.IsExact()):
		return "lacks its faults: or its harm:, perhaps after a bad merge; restore it, or remove it and accept the failure again"
	}
	problem := e.Known
	if strings.Contains(problem, " ") || e.IsWeakness() { // earlier releases have written a sentence
		problem = ""
	}
	return cmp.Or(unknown("kind", Kinds, e.Kind), unknown("harm", identity.HarmNames, e.Harm), unknown("step", identity.LossSteps, e.Step),
		unknown("cause", slices.Sorted(maps.Keys(causeWords)), e.Cause), unknown("needs", service.Families, e.Needs...),
		unknown("observed", identity.Signs, e.Observed...), unknown("under", service.Families, slices.Concat(e.Under...)...), unknown("known", known.IDs(), problem),
		unknown("role", append([]string{unusualRole}, roles...), xslices.Map(e.At, func(p Place) string { return p.Role })...))
}

func unknown[T ~string](key string, valid []T, values ...T) string {
	for _, v := range values {
		if v != "" && !slices.Contains(valid, v) {
			return fmt.Sprintf("has the unknown value %q after %s:; write one of %s", v, key, strings.Join(xslices.Map(valid, func(v T) string { return string(v) }), ", "))
		}
	}
	return ""
}
