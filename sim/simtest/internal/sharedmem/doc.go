// Package sharedmem examines whether the services of a Live run rely on memory that a real crash would erase. A kill erases neither
// package variables nor the objects that a service's function has captured. So a control run gets an [Order], and its [Probe] finds,
// erases or resets that memory whenever a process ends.
//
// Not here: walking the heap (sim/simtest/internal/memory), and which runs are examined and what follows from them (sim/simtest/internal/driver).
package sharedmem
