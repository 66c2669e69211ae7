// Package faultyhost (internal) runs a test as on a computer that accepts a system call and does not apply it. It needs Linux.
//
// Not here: the probe that notices this (sim/linux/supervisor).
package faultyhost
