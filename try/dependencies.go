//go:build trial_dependencies

package try

// No build has this tag. But go get, go mod tidy and go mod vendor read the file, so the user's module can build simrun.
import _ "trial/cmd/simrun"
