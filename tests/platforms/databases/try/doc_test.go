// Package try shows that simrun try reads the tables of real databases, and sends SQL as its load. Run it after a change of
// try/internal/stores, or of SQL in try/internal/load.
package try
