// Package findings has the pipelines with which docs/findings.md has tried released libraries and frameworks.
// tests/detection/findings repeats each finding of findings.txt.
package findings
