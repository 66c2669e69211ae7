package relaunch

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// With the variable, the test binary stands for simrun in a container.
func init() {
	if os.Getenv(userVariable) == "" {
		return
	}
	err := BecomeUser()
	groups, _ := os.Getgroups()
	fmt.Println(err, os.Geteuid(), ownerOf("/proc/self/fd"), os.Getenv(userVariable) == "", CheckNotOfRoot("", "/absent", "/etc"), os.Getegid(), groups)
	os.Exit(0)
}

func TestTheUserFollowsFromTheOwnerOfAMount(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can change its user")
	}
	for shown, want := range map[int]string{
		1234: "<nil> 1234 1234 true /etc belongs to root|chown -R 1234:55 55 [7]", // a daemon of root
		0:    "<nil> 0 0 true <nil>",                                              // a rootless engine
	} {
		folder := t.TempDir()
		err := os.Chown(folder, shown, shown)
		if err != nil {
			t.Skip("this user namespace has no other user: ", err)
		}
		text, _ := json.Marshal(identity{UID: 1234, GID: 55, Groups: []int{7}, Folder: folder, Owner: 1234})
		cmd := exec.Command("/proc/self/exe")
		cmd.Env = []string{userVariable + "=" + string(text)}
		out, err := cmd.CombinedOutput()
		for part := range strings.SplitSeq(want, "|") {
			if err != nil || !strings.Contains(string(out), part) {
				t.Errorf("with the owner %d: %v, %s; want %q", shown, err, out, part)
			}
		}
	}
}
