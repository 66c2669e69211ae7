// Package blame (internal) finds the lines of the user's code and the settings of libraries that belong to a failure. It joins the steps of a
// story (identity.Trail) with the events of the watched code.
//
// # Invariants
//
//   - an exception counts for a record only with evidence that it concerns this record
//   - a handler is named only if nothing tried the record again, and if it does not run for healthy records, too
//   - if several lines may have made a request, none is named
//   - of watched code, no line is named that has not run
//   - a report names no comment, docstring or message as a setting
//   - a better line for a report never changes the line that baselines compare (Finding.OnlyShown, Finding.Weak, Finding.Shown)
//   - advice needs evidence from the run, and a test in which following it makes the replay pass
//   - no text has the value of a variable
//
// Not here: which step of a story is wrong (sim/service/promise), how code is watched (sim/linux), the files of the project (report).
package blame
