package project

import (
	"errors"
	"regexp"
	"strings"
)

var (
	sqlServer    = regexp.MustCompile(`(^|/)(mssql/(rhel/)?server|mssql-server-linux|azure-sql-edge)$`)
	scylla       = regexp.MustCompile(`(^|/)scylla(db|-enterprise|-nightly)?$`)
	otherBackend = regexp.MustCompile(`--reactor-backend[= ]epoll`)
)

// CheckImage returns an error if the server of an image is known not to start on a machine. words are the entry point and the
// command that replace those of the image. A job that uses only the client of the image can run.
func CheckImage(image string, words []string) error {
	name, script := tagOrDigest.ReplaceAllString(image, ""), strings.Join(words, " ")
	switch {
	case runsClient.MatchString(script) && !strings.Contains(script, "sqlservr"):
	case sqlServer.MatchString(name):
		return errors.New("SQL Server needs the asynchronous I/O of Linux (io_setup), which Trial does not simulate")
	case scylla.MatchString(name) && !otherBackend.MatchString(script):
		return errors.New("the default backend of Scylla needs the asynchronous I/O of Linux (io_setup), which Trial does not simulate")
	}
	return nil
}
