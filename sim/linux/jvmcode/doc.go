// Package jvmcode (internal) finds the user's classes in a JVM, and makes them report their lines, handlers and exceptions.
//
// A small Java agent, in the folder agent, hands each such class over when the JVM loads it. All other work is done here, because it
// would be slow in a JVM that has just started.
//
// Not here: the messages of the agent, which package linux answers.
package jvmcode
