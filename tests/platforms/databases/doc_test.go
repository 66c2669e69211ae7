// Package databases runs real database servers in virtual time. Run it after a change of volumes, of the statements that
// checks/wiretap reads and refuses, or of try/internal/stores.
package databases
