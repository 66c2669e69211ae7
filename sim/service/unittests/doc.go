// Package unittests (internal) has the tests of the packages of sim/service that need no private name. They share one binary,
// because each binary links the broker. A file's name begins with the package that it tests.
//
// Not here: tests that use private names, which are beside their code, and those of the files that users write (tests/e2e/files).
package unittests
