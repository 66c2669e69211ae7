package detruntime

import (
	"fmt"
	"os"
	"path/filepath"
	"sync"
)

// user is the environment of a go command.
type user struct {
	env []string
	// cache returns the folder for overlays and twins: in TRIAL_CACHE, in the user's cache, or else in that of Go, which each build can write.
	cache func() (string, error)
}

func currentUser() user {
	var places []string
	if dir := os.Getenv("TRIAL_CACHE"); dir != "" {
		here, _ := os.Getwd() // without it a relative path stays so
		places = append(places, absolute(dir, here))
	}
	if dir, err := os.UserCacheDir(); err == nil {
		places = append(places, filepath.Join(dir, "trial"))
	}
	env := os.Environ()
	return user{env, sync.OnceValues(func() (string, error) {
		for _, place := range places {
			dir, err := writableIn(place)
			if err == nil {
				return dir, nil
			}
		}
		tool, err := findToolchain("", env)
		if err != nil || !filepath.IsAbs(tool.Cache) {
			return "", fmt.Errorf("the deterministic runtime cannot write to %q: set TRIAL_CACHE to another folder", places)
		}
		return writableIn(filepath.Join(tool.Cache, "trial"))
	})}
}

// writableIn makes the folder of this package in a cache, and checks that it can get files.
func writableIn(cache string) (string, error) {
	dir := filepath.Join(cache, "goruntime")
	err := os.MkdirAll(dir, 0o755)
	if err != nil {
		return "", err
	}
	probe, err := os.MkdirTemp(dir, "probe")
	if err != nil {
		return "", err
	}
	return dir, os.Remove(probe)
}
