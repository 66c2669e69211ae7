//go:build detruntime

// This file is empty. With it, the compiler accepts functions without a body, which
// patched.go links to the runtime.
