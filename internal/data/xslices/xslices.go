// Package xslices has the loops over slices that the standard package slices lacks.
//
// # Invariants
//
//   - the order of elements is kept, and an empty result is nil
//
// Not here: anything that package slices has.
package xslices

import (
	"cmp"
	"slices"
)

// Map returns the result of f for each element.
func Map[T, R any](s []T, f func(T) R) []R {
	if len(s) == 0 {
		return nil
	}
	out := make([]R, len(s))
	for i := range s {
		out[i] = f(s[i])
	}
	return out
}

// Filter returns a new slice with the elements for which keep returns true.
func Filter[T any](s []T, keep func(T) bool) (out []T) {
	for i := range s {
		if keep(s[i]) {
			out = append(out, s[i])
		}
	}
	return out
}

// Count returns the number of elements for which is returns true.
func Count[T any](s []T, is func(T) bool) (n int) {
	for i := range s {
		if is(s[i]) {
			n++
		}
	}
	return n
}

// Find returns the first element for which is returns true, or nil. It points into s.
func Find[T any](s []T, is func(*T) bool) *T {
	for i := range s {
		if is(&s[i]) {
			return &s[i]
		}
	}
	return nil
}

// FindOrAdd is Find, but appends fresh if there is no such element. The result is valid until s grows again.
func FindOrAdd[T any](s *[]T, fresh T, is func(*T) bool) *T {
	if found := Find(*s, is); found != nil {
		return found
	}
	*s = append(*s, fresh)
	return &(*s)[len(*s)-1]
}

// AppendLong is append for a slice that may get very long. It doubles the capacity, whereas append adds only a quarter to a long
// slice, and so copies each element four times.
func AppendLong[T any](s []T, v T) []T {
	if len(s) == cap(s) {
		s = slices.Grow(s, len(s))
	}
	return append(s, v)
}

// AppendNew appends v unless s has it already.
func AppendNew[T comparable](s []T, v T) []T {
	if slices.Contains(s, v) {
		return s
	}
	return append(s, v)
}

// Distinct returns the first occurrence of each element.
func Distinct[T comparable](s []T) []T {
	return DistinctBy(s, func(v T) T { return v })
}

// DistinctBy returns the first element for each key.
func DistinctBy[T any, K comparable](s []T, key func(T) K) []T {
	seen := map[K]bool{}
	return Filter(s, func(v T) bool {
		k := key(v)
		isNew := !seen[k]
		seen[k] = true
		return isNew
	})
}

// GroupBy returns the elements with each key, in order.
func GroupBy[T any, K comparable](s []T, key func(T) K) map[K][]T {
	groups := map[K][]T{}
	for _, v := range s {
		k := key(v)
		groups[k] = append(groups[k], v)
	}
	return groups
}

// CountBy returns the number of elements with each key.
func CountBy[T any, K comparable](s []T, key func(T) K) map[K]int {
	counts := map[K]int{}
	for _, v := range s {
		counts[key(v)]++
	}
	return counts
}

// Keys returns the set of the elements' keys.
func Keys[T any, K comparable](s []T, key func(T) K) map[K]bool {
	set := map[K]bool{}
	for _, v := range s {
		set[key(v)] = true
	}
	return set
}

// Union returns the elements of some lists, sorted and each once.
func Union[T cmp.Ordered](lists ...[]T) []T {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(lists...))))
}

// AllFrom reports whether holds is true for every index below n. It starts at *from, wraps around, and leaves there the
// index that failed. So a repeated check doesn't pass again and again through the indexes before the one that still fails.
func AllFrom(from *int, n int, holds func(i int) bool) bool {
	for k := range n {
		if i := (*from + k) % n; !holds(i) {
			*from = i
			return false
		}
	}
	return true
}

// LastIndex returns the index of the last element for which is returns true, or -1.
func LastIndex[T any](list []T, is func(T) bool) int {
	for i, x := range slices.Backward(list) {
		if is(x) {
			return i
		}
	}
	return -1
}

// CountBelow returns how many elements have a key below a limit. The list must be sorted by that key.
func CountBelow[T any, K cmp.Ordered](list []T, limit K, key func(T) K) int {
	n, _ := slices.BinarySearchFunc(list, limit, func(x T, limit K) int { return cmp.Compare(key(x), limit) })
	return n
}
