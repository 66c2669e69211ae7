# shellcheck shell=bash
# The race detector, repeatedly. .ci/run has one such run. Run this after a change of the goroutines at the real edge.
step debian cc gcc
step with_race_detector -count=3
