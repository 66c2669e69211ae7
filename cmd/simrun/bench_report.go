package main

import (
	"fmt"
	"slices"
	"strings"

	"trial/cmd/simrun/bench"
	"trial/internal/cli"
)

// printBenchmark prints the tables of a result.
func printBenchmark(s *cli.Screen, r *bench.Result) {
	s.Say(0, r.Setting())
	loads := [][]string{{"", "k rec/s", "range", "ratio", "MB/s", "CPU s/M", "CPU ratio", "memory MB"}}
	times := [][]string{{"", "ms", "range", "ratio"}}
	for _, w := range r.Workloads {
		for i, rate := range r.Cells(w.Name, bench.Rate) {
			if i == 0 {
				loads = append(loads, []string{w.Name + ": " + w.Does})
			}
			cell := func(metric string) bench.Cell { return r.Cell(w.Name, metric, rate.Target) }
			cpu := cell(bench.BrokerCPU)
			loads = append(loads, []string{"  " + rate.Target, bench.Figure(rate.Median / 1e3), rate.Range(1e3), bench.Figure(rate.Ratio),
				bench.Figure(cell(bench.Bandwidth).Median / 1e6), bench.Figure(cpu.Median), bench.Figure(cpu.Ratio), bench.Figure(cell(bench.Memory).Median / 1e6)})
		}
		for _, t := range bench.Times {
			for i, c := range r.Cells(w.Name, t.Metric) {
				if i == 0 {
					times = append(times, []string{w.Name + ": " + t.Title})
				}
				times = append(times, []string{"  " + c.Target, bench.Figure(c.Median), c.Range(1), bench.Figure(c.Ratio)})
			}
		}
	}
	printFigures(s, loads)
	printFigures(s, times)
	s.Say(0, "")
	if slices.ContainsFunc(r.Rows, func(row bench.Row) bool { return row.Metric == bench.BrokerCPU }) {
		s.Say(0, "CPU s/M is the CPU time of all brokers per million records.")
	}
	for _, note := range r.Notes() {
		s.Say(0, note)
	}
}

// printFigures prints a table of numbers, without its empty columns. A row with one cell is the title of the rows after it.
func printFigures(s *cli.Screen, rows [][]string) {
	if len(rows) == 1 {
		return
	}
	columns := make([]int, len(rows[0]))
	for _, row := range rows[1:] {
		for i, cell := range row {
			if len(row) > 1 && cell != "" {
				columns[i] = max(columns[i], cli.Width(cell), cli.Width(rows[0][i]))
			}
		}
	}
	s.Say(0, "")
	for _, row := range rows {
		if len(row) == 1 {
			s.Say(4, s.Paint(cli.Bold, row[0]))
			continue
		}
		line := row[0] + strings.Repeat(" ", columns[0]-cli.Width(row[0]))
		for i := 1; i < len(row); i++ {
			if columns[i] > 0 {
				line += strings.Repeat(" ", cli.Gap+columns[i]-cli.Width(row[i])) + row[i]
			}
		}
		fmt.Fprintln(s.W, strings.TrimRight(line, " "))
	}
}
