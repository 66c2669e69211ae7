package spec

import (
	"errors"

	"trial/checks/wiretap"
	"trial/faults"
	"trial/sim/cluster/plan"
)

// atPrograms reports whether a fault makes statements or calls to the user's own servers fail.
func atPrograms(f faults.Fault) bool { return plan.RefusesCalls(f) && !atEndpoint(f) }

// checkProgramRefusal checks the targets and the error of such a fault.
func (s *Spec) checkProgramRefusal(f faults.Fault) error {
	switch {
	case atEndpoint(f) && f.Text != "":
		return errors.New("faults at the endpoint cannot filter calls by text; write: refuse call at endpoint with 503 for 3s")
	case !plan.RefusesCalls(f) || atEndpoint(f) && !f.RefusesClient():
		return nil
	}
	return plan.CheckCallRefusal(f, s.MachineNames(), wiretap.StoreErrorNames())
}
