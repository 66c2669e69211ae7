package kfake

import (
	"errors"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The options of this file exist so that all tests compile. NewCluster returns an error for them.

func refuse(reason string) Opt {
	return opt(func(c *config) { c.refused = append(c.refused, errors.New("kfake: "+reason)) })
}

const noSecurity = ": this package has no authentication and no ACLs; use the users and ACLs of simtest.Config or serve.Config"

// EnableSASL is unsupported, and makes NewCluster fail.
func EnableSASL() Opt { return refuse("EnableSASL" + noSecurity) }

// Superuser is unsupported, and makes NewCluster fail.
func Superuser(method, user, pass string) Opt { return refuse("Superuser" + noSecurity) }

// User is unsupported, and makes NewCluster fail.
func User(method, user, pass string, acls ...ACL) Opt { return refuse("User" + noSecurity) }

// EnableACLs is unsupported, and makes NewCluster fail.
func EnableACLs() Opt { return refuse("EnableACLs" + noSecurity) }

// ACL is an argument of User.
type ACL struct {
	Principal string
	Resource  kmsg.ACLResourceType
	Name      string
	Pattern   kmsg.ACLResourcePatternType
	Operation kmsg.ACLOperation
	Allow     bool
	Host      string
}

// BlackholeProduce is unsupported, and makes NewCluster fail.
func BlackholeProduce() Opt {
	return refuse("BlackholeProduce: Trial's brokers store what they acknowledge; answer produce requests in a control function (ControlKey)")
}

// SyntheticFetch is unsupported, and makes NewCluster fail.
func SyntheticFetch(SyntheticBatch) Opt {
	return refuse("SyntheticFetch: Trial's brokers return the records of their log; answer fetch requests in a control function (ControlKey)")
}

// SyntheticBatch is the argument of SyntheticFetch.
type SyntheticBatch struct {
	Batch       []byte
	Records     int
	RecordBytes int
	RandomFrac  float64
	Compression kgo.CompressionCodec
}
