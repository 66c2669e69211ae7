//go:build !linux

package relaunch

// UserVariables returns nothing, because the virtual machine of the engine writes all files as the user.
func UserVariables(string) []string { return nil }

// BecomeUser does nothing, because the container has Linux.
func BecomeUser() error { return nil }

// CheckNotOfRoot returns nil, because no container leaves files of root here.
func CheckNotOfRoot(...string) error { return nil }
