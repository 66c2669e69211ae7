package spec

import (
	"errors"
	"fmt"
	"slices"
	"strconv"

	"trial/faults"
	"trial/internal/phrase"
	"trial/internal/wiretap"
	"trial/sim/service"
)

// atPrograms reports whether a fault makes statements or calls to the user's own servers fail.
func atPrograms(f faults.Fault) bool { return service.RefusesCalls(f) && !atEndpoint(f) }

// checkProgramRefusal checks the targets and the error of such a fault.
func (s *Spec) checkProgramRefusal(f faults.Fault) error {
	status, _ := strconv.Atoi(f.Error)
	names, ofStatements := append(wiretap.StoreErrorNames(), faults.AnyError), slices.Contains(service.StatementClasses, f.Class)
	switch {
	case atEndpoint(f) && f.Text != "":
		return errors.New("the endpoint does not select calls by a text; write: refuse call at endpoint with 503 for 3s")
	case !service.RefusesCalls(f) || atEndpoint(f) && !f.RefusesClient():
	case f.RefusesClient() || slices.ContainsFunc(f.Left, func(t faults.Target) bool { return !slices.Contains(s.MachineNames(), t.Node) }):
		return fmt.Errorf("name the machine of the server after \"at\": %s", phrase.List(s.MachineNames(), "or"))
	case ofStatements && !slices.Contains(names, f.Error):
		return fmt.Errorf("a database has no error %q; write %s", f.Error, phrase.List(names, "or"))
	case !ofStatements && (status < 400 || status > 599):
		return fmt.Errorf("a service refuses calls with a status from 400 to 599, as in: refuse call at %v with 503 for 3s", f.Left[0])
	}
	return nil
}
