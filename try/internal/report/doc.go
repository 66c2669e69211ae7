// Package report says what the runs of a trial have shown: as text, JSON and JUnit XML, with replay lines and the files of a
// failure. It collects what the runs have left out, so that a verdict claims no more than was tried. Nothing in it has a secret.
//
// # JSON values
//
// [Report] defines the fields. broken.loss is not-stored, skipped-after-broker-loss, skipped, committed-before-work,
// given-up, lost-in-output or still-waiting. account gives each round of each guarantee one of these statuses:
//
//   - checked or broken: the guarantee held, or was violated. In a pass, broken belongs to a warning.
//   - partly: same-result skipped inputs with an unknown outcome.
//   - suspended: the round had a fault listed in unless.
//   - unreadable: Trial couldn't read a database, the fault-free result, or the record ids.
//   - empty: nothing could have violated the guarantee, for example because no key occurred twice.
//
// A scenario that checked no guarantee is unchecked, and doesn't count as passed. Generated faults that didn't happen
// are a note, and a coverage gap only if none happened. In JUnit XML each scenario family is a case, a coverage gap is
// a skipped case, and a missing verdict is an error.
//
// # Limits
//
// A test replaces the artifacts of the previous one, and simultaneous tests use the subdirectories 2, 3 and so on. The
// timeline keeps 5,000 lines per machine. output.log keeps the first 1,000 lines and the latest ones, up to 200,000
// lines or 16 MiB, and 4,000 bytes per line. An artifact that can't be written never changes the verdict. Database
// statements appear in an event history only if they contain a non-numeric id and the connection isn't encrypted.
//
// Not here: the story of a broken promise (sim/service/promise).
package report
