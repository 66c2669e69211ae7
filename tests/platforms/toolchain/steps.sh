# shellcheck shell=bash
step debian cc gcc # for the race detector
