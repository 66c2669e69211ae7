// Package linux compares the supervisor with Linux, by the tests of Go's standard library and of CPython. It also runs programs of
// the C compiler. Run it after a change of sim/linux/supervisor or sim/linux/supervisor/internal/rdtsc.
//
// Each test of a suite runs natively and under the supervisor. One that passes only natively must be listed in the supervisor's
// testdata/differences/SUITE.txt, with the row of its calls.md that explains it. The native runs need root: they
// get a network namespace that has only loopback, and a user without privileges. CPython's tests are in Debian's package
// libpython3.N-testsuite.
//
// SIM_SUITES names a directory that keeps the test binaries and the native results between calls. SIM_TESTS is a regular
// expression that selects tests, and prints the output of those that fail.
//
// Not here: the supervisor's own tests.
package linux
