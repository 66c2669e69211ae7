//go:build amd64 || arm64

package traceback

func current() *words
