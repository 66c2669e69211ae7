package oci

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"trial/sim/linux/supervisor"
)

// The columns of /etc/passwd and /etc/group.
const nameColumn, idColumn, groupColumn, membersColumn, homeColumn = 0, 2, 3, 3, 5

// User returns the ids and the home directory of USER[:GROUP], as Docker finds them. "" is the user of the image.
func (im *Image) User(text string) (u supervisor.User, home string, err error) {
	user, group, _ := strings.Cut(cmp.Or(text, im.Config.User), ":")
	groups := im.table("/etc/group", membersColumn)
	account, uid, err := lookUp(im.table("/etc/passwd", homeColumn), "user", cmp.Or(user, "0"))
	if err != nil {
		return u, "", err
	}
	if account == nil {
		account = []string{groupColumn: "0", homeColumn: "/"}
	}
	_, gid, err := lookUp(groups, "group", cmp.Or(group, account[groupColumn]))
	u = supervisor.User{UID: uid, GID: gid, Groups: []uint32{gid}}
	for _, row := range groups {
		isMember := account[nameColumn] != "" && slices.Contains(strings.Split(row[membersColumn], ","), account[nameColumn])
		if id, err := strconv.ParseUint(row[idColumn], 10, 31); err == nil && isMember && group == "" && uint32(id) != gid {
			u.Groups = append(u.Groups, uint32(id))
		}
	}
	return u, account[homeColumn], err
}

// table returns the rows of a file that have a column.
func (im *Image) table(name string, column int) (rows [][]string) {
	for line := range strings.Lines(im.text(name)) {
		if row := strings.Split(strings.TrimSpace(line), ":"); len(row) > column {
			rows = append(rows, row)
		}
	}
	return rows
}

// lookUp finds a name or a number. A number needs no row.
func lookUp(rows [][]string, what, key string) (row []string, id uint32, err error) {
	if i := slices.IndexFunc(rows, func(row []string) bool { return row[nameColumn] == key || row[idColumn] == key }); i >= 0 {
		row, key = rows[i], rows[i][idColumn]
	}
	n, err := strconv.ParseUint(key, 10, 31)
	if err != nil {
		return nil, 0, fmt.Errorf("it has no %s %q; name one of the image, or write a number", what, key)
	}
	return row, uint32(n), nil
}
