//go:build amd64 || arm64

package self

func current() *words
