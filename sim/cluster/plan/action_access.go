package plan

import (
	"fmt"
	"slices"

	"trial/engine/kafka/setup"
)

// administers reports whether the admin client of the run executes an action.
func (a *Action) administers() bool {
	return slices.Contains([]string{"create", "extend", "delete", "config", "elect", "reassign", "acl", "user", "quota"}, a.Verb)
}

// AccessChange returns what an "acl", "user" or "quota" action changes.
func (a *Action) AccessChange() (c setup.Change, err error) {
	remove := a.Value("remove", "")
	c.Remove = remove != ""
	text := a.Value("add", a.Value("set", a.Value("name", "")))
	if c.Remove == (text != "") || c.Remove && len(a.With) > 1 {
		return c, fmt.Errorf("write, for example: %s", verb(a.Verb).example)
	}
	text += remove
	switch a.Verb {
	case "acl":
		entry, err := setup.ParseACL(text)
		c.ACL = &entry
		return c, err
	case "quota":
		q, err := setup.ParseQuota(text)
		c.Quota = &q
		return c, err
	}
	if c.User = (&setup.User{Name: text, Password: a.Value("password", "")}); c.Remove {
		return c, nil
	}
	return c, c.User.Validate()
}
