package instrument

import (
	"go/ast"
	"go/types"
	"regexp"
	"strings"
)

var (
	// notableCall matches the functions whose calls a report may show.
	notableCall = regexp.MustCompile(`^((Commit|Mark|Abort|Pause|Resume|Seek|Flush|Close|Begin|Send|Exec|Query|Insert|Update|Post)([A-Z]\w*)?|` +
		`Store(Offsets|Message)|SetOffsets?|Add\w+ToTxn|End|EndTransaction|Ack|Nack|Unsubscribe|(Try)?Produce(Sync)?|Publish|WriteMessages|Input|` +
		`Rollback|Save|Create|Do|Put|Patch|H?Set(NX|Ex)?|H?Incr(By)?|SAdd|[LR]Push|XAdd)$`)
	// notableStandard matches the receivers in the standard library that make requests.
	notableStandard = regexp.MustCompile(`^(database/sql\.(DB|Tx|Conn|Stmt)|net/http(\.Client)?)$`)
	// isTelemetry matches libraries whose End and Set are frequent, and make no request.
	isTelemetry = regexp.MustCompile(`opentelemetry|prometheus|zerolog`)
)

// longestCall limits site.Call.
const longestCall = 200

// callsOf returns a site with the notable functions of libraries that a statement names.
func (r *rewriter) callsOf(s ast.Stmt) (x site) {
	inHead(s, func(n ast.Node) {
		e, ok := n.(*ast.SelectorExpr)
		if !ok || !notableCall.MatchString(e.Sel.Name) || len(x.Call) > longestCall {
			return
		}
		receiver, isNotable := r.libraryOf(e)
		if isNotable && x.Call == "" {
			x.Call, x.Receiver = dotted(e), receiver
		} else if isNotable {
			x.Call += " " + dotted(e)
		}
	})
	return x
}

// libraryOf returns the receiver of a function that may make a request. It is "" if the source does not tell it.
func (r *rewriter) libraryOf(e *ast.SelectorExpr) (receiver string, ok bool) {
	object := r.Info.Uses[e.Sel]
	f, isFunction := object.(*types.Func)
	if !isFunction || f.Pkg() == nil {
		return "", object == nil
	}
	if r.own[f.Pkg().Path()] { // a library may be behind an interface of the user
		return "", f.Signature().Recv() != nil && types.IsInterface(f.Signature().Recv().Type())
	}
	receiver = r.receiverOf(e)
	if host, _, _ := strings.Cut(f.Pkg().Path(), "/"); !strings.Contains(host, ".") {
		return receiver, notableStandard.MatchString(receiver)
	}
	return receiver, !isTelemetry.MatchString(receiver)
}

// receiverOf returns the type of a method or the package of a function, or "".
func (r *rewriter) receiverOf(function ast.Expr) string {
	e, ok := function.(*ast.SelectorExpr)
	if !ok {
		return ""
	}
	f, ok := r.Info.Uses[e.Sel].(*types.Func)
	if !ok || f.Pkg() == nil {
		return ""
	} else if receiver := f.Signature().Recv(); receiver != nil {
		name, _, _ := strings.Cut(receiver.Type().String(), "[")
		return strings.TrimPrefix(name, "*")
	}
	return f.Pkg().Path()
}

func dotted(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.SelectorExpr:
		return dotted(e.X) + "." + e.Sel.Name
	case *ast.Ident:
		return e.Name
	}
	return ""
}
