// Package programs has the tests of the services for simrun try, which are in the folders below. README.md describes them.
package programs
