// Package ruling has the failure of a trial, with what only programs show: their code, their output and their refused calls. It binds
// the rulings and accounts of sim/service/coverage to that type.
//
// Not here: how observations are judged (checker), and how these values are printed (report).
package ruling
