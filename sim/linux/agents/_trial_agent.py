"""Trial's agent for Python. code_messages.go describes its messages.

It imports only modules that are built in or loaded already, because another one could hide a module of the user. It runs no
code of the user, keeps no object of the user, and leaves no frame in a traceback. It must run on Python 3.8.
"""

import _ast as ast
import _imp
import builtins
import os
import sys
from marshal import dumps, loads
from os.path import abspath
from posix import listdir, pwrite, readlink

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import CodeType, FrameType
    from typing import Any

importer = sys.modules["_frozen_importlib_external"]
signals = __import__("_signal")

NEW, DETAILS = 1, 4
FLAGS_DESCRIPTOR = 0x7FFF7472
STACK_SIGNAL = 63
MOST_SITES = 1 << 17
MOST_FRAMES = 8
MOST_PRINTED = 500
SITES_IN_MESSAGE = 400
STANDARD_LIBRARY = os.path.dirname(os.__file__) + "/"
# These decorators compile the bytecode of a function, and would not understand a site.
COMPILERS = {"jit", "njit", "cfunc", "vectorize", "guvectorize", "stencil"}
# A loader with other versions of these does not simply compile its file.
LOADER_METHODS = {name: getattr(importer.SourceFileLoader, name) for name in ("get_filename", "get_data", "source_to_code")}
MAPPINGS: "Any" = {dict, getattr(builtins, "frozendict", dict)}
NO_SOURCE = "Python loads bytecode without its source"
# These expressions read no name, so they work with any builtins.
HAS_AGENT = '"__trial__" in (_ for _ in ()).gi_frame.f_builtins'
NULL_CONTEXT = '().__class__.__class__("", (), {"__enter__": lambda *_: None, "__exit__": lambda *_: None})()'
CONTROL_CHARACTERS = dict.fromkeys(range(32), " ")

flags = bytearray(MOST_SITES)
# For each flag: the numbers of its file and its site, and the object of its call.
sites: "list[tuple[int, int, str]]" = []
# The paths of the watched files, as JSON, by the names that their code has.
paths: "dict[str, str]" = {}
notable: "set[str]" = set()
# Whether the setting may include the modules of libraries.
asks_for_libraries = True
installed: "dict[str, set[str] | None]" = {}
# The path, the name and the first flag of the script, until the interpreter has opened it.
script: "list[tuple[str, str, int]]" = []


def quote(text: str) -> str:
    if not text.isprintable():
        text = text.translate(CONTROL_CHARACTERS)
    return '"' + text.replace("\\", "\\\\").replace('"', '\\"') + '"'


def send(op: str, fields: str) -> str:
    """Returns Trial's reply. Other threads run while this one waits for it."""
    try:
        return readlink(f'/run/trial/agent/{{"op":"{op}",{fields}}}'.encode("utf-8", "replace")).decode()
    except OSError as error:
        if error.filename is None:  # a signal handler has raised it
            raise
        return ""


def leave_out(path: str, reason: str) -> None:
    """Tells Trial that a file runs as it is."""
    send("problem", f'"path":{quote(path)},"text":{quote(reason)}')


def entry_point(function: "Any") -> "Any":
    """Wraps a function that the program calls. An error of the agent goes to Trial, and the program gets None."""

    def guarded(*args: "Any") -> "Any":
        try:
            return function(*args)
        except (RecursionError, MemoryError):  # the program is at a limit, and goes on without the event
            return None
        except Exception as error:
            if is_from_extension(error) or is_from_signal_handler(error):
                raise
            send("failure", '"text":' + quote(f"{type(error).__name__} in {function.__name__}: {error}"))
            return None

    return guarded


def is_from_extension(error: Exception) -> bool:
    """C code may call the program while an exception is set. Python raises that later, perhaps as the cause of a SystemError."""
    return type(error) is SystemError or type(error).__module__ != "builtins"


def is_from_signal_handler(error: Exception) -> bool:
    """A handler runs on top of whatever its signal interrupts. It may have unregistered itself, or deleted its arguments."""
    handlers = [getattr(signals.getsignal(n), "__code__", None) for n in range(1, signals.NSIG)]
    trace = error.__traceback__
    while trace:
        frame, trace = trace.tb_frame, trace.tb_next
        if frame.f_globals is not globals():
            arguments = [item for value in frame.f_locals.values() for item in (value if type(value) is tuple else (value,))]
            if frame.f_code in handlers or frame.f_back and any(item is frame.f_back for item in arguments):
                return True
    return False


def recall(key: str) -> "Any":
    """Returns what an earlier process of the service has kept, or None."""
    path = send("recall", '"path":' + quote(key))
    if not path.startswith("/"):
        return None
    try:
        with open(path, "rb", 0) as file:
            return loads(file.read())
    except OSError:
        return None


def keep(key: str, value: "Any") -> None:
    send_bytes("keep", quote(key), dumps(value))
    send("keep", '"path":' + quote(key))


def send_bytes(op: str, path: str, data: bytes) -> None:
    for start in range(0, len(data), 50_000):
        send(op, f'"path":{path},"text":"{data[start : start + 50_000].hex()}"')


# Rewriting


class Rewriter:
    """Puts a site before each statement that begins a line. All nodes keep their positions.

    A site does nothing where the builtins lack the agent's names: in a sandbox, in a process that got the code from cloudpickle,
    and in the last destructors at exit.
    """

    def __init__(self, first: int) -> None:
        self.first = first
        self.sites: list[tuple[int, str, bool, str, int]] = []
        self.function = "<module>"
        self.parameters: list[str] = []
        self.line = 0
        self.is_unwinding = False  # the block is in an except or finally clause
        self.at: dict[str, Any] = {}

    def add(self, node: "Any", line: int, handler: bool = False, call: str = "", guarded: int = 0) -> int:
        self.sites.append((line, self.function, handler, call, guarded))
        self.move(node)
        return self.first + len(self.sites) - 1

    def move(self, node: "Any") -> None:
        self.at = {"lineno": node.lineno, "end_lineno": node.lineno, "col_offset": node.col_offset, "end_col_offset": node.col_offset}

    def name(self, name: str) -> "Any":
        return ast.Name(name, ast.Load(), **self.at)

    def call(self, function: str, site: int, *more: "Any") -> "Any":
        return ast.Call(self.name(function), [ast.Constant(site, **self.at), *more], [], **self.at)

    def flag(self, site: int) -> "Any":
        index: Any = ast.Constant(site, **self.at)
        if sys.version_info < (3, 9):
            index = ast.Index(index)
        return ast.Subscript(self.name("__trial__"), index, ast.Load(), **self.at)

    def expression(self, text: str) -> "Any":
        tree: Any = compile(text, "", "eval", ast.PyCF_ONLY_AST, dont_inherit=True)
        nodes = [tree.body]
        for node in nodes:
            if isinstance(node, list):
                nodes.extend(node)
            elif isinstance(node, ast.AST):
                vars(node).update(self.at if node._attributes else {})
                nodes.extend(vars(node).values())
        return tree.body

    def if_agent(self, statement: "Any", otherwise: "Any" = None) -> "Any":
        """Runs a statement if the agent's names exist. The handler is bare, because the name NameError may be missing, too."""
        handler = ast.ExceptHandler(None, None, [otherwise or ast.Pass(**self.at)], **self.at)
        return ast.Try([ast.Expr(self.name("__trial__"), **self.at)], [handler], [statement], [], **self.at)

    def if_flag(self, site: int, statement: "Any") -> "Any":
        # Old versions run signal handlers between any two instructions, and the bare handler must not swallow their errors.
        reraise = self.if_agent(ast.Raise(None, None, **self.at)) if sys.version_info < (3, 11) else None
        return self.if_agent(ast.If(self.flag(site), [statement], [], **self.at), reraise)

    def probe(self, site: int, *error: "Any") -> "Any":
        if self.is_unwinding:
            return self.tell("__trial_hit__", site, *error)
        return self.if_flag(site, ast.Expr(self.call("__trial_hit__", site, *error), **self.at))

    def tell(self, function: str, site: int, *more: "Any") -> "Any":
        """Calls a function if a flag is set. During a RecursionError the stack may have no room for that call."""
        at = self.at
        too_deep = ast.ExceptHandler(self.name("RecursionError"), None, [ast.Pass(**at)], **at)
        return self.if_flag(site, ast.Try([ast.Expr(self.call(function, site, *more), **at)], [too_deep], [], [], **at))

    def guard(self, body: "list[Any]", function: str, site: int) -> "list[Any]":
        """Calls a function when an exception leaves the body. A bare raise adds nothing to the traceback."""
        if not body:
            return body
        self.move(body[0])
        handler = ast.ExceptHandler(None, None, [self.tell(function, site), ast.Raise(None, None, **self.at)], **self.at)
        return [ast.Try(body, [handler], [], [], **self.at)]

    def scope(self, node: "Any") -> None:
        """Rewrites a module or a function."""
        body = node.body
        start = 1 if body and type(body[0]) is ast.Expr and type(getattr(body[0].value, "value", None)) is str else 0
        while start < len(body) and type(body[start]) is ast.ImportFrom and body[start].module == "__future__":
            start += 1
        rest = self.block(body[start:])
        if rest and type(node) is ast.Module:  # inside a try statement no import is lazy
            guard = self.call("__trial_module__", self.add(rest[0], 0))
            guard = ast.IfExp(self.expression(HAS_AGENT), guard, self.expression(NULL_CONTEXT), **self.at)
            rest = [ast.With([ast.withitem(guard, None)], rest, **self.at)]
        elif rest and not self.function.endswith("__"):  # special methods answer with exceptions
            rest = self.guard(rest, "__trial_left__", self.add(rest[0], 0))
        node.body = body[:start] + rest

    def block(self, body: "list[Any]", error: "list[Any] | None" = None) -> "list[Any]":
        """With error the block is a handler, and error has the name of the error if there is one."""
        result = []
        for node in body:
            calls: list[str] = []
            self.search(node, calls)
            if error is not None or calls or node.lineno != self.line and type(node) not in (ast.Global, ast.Nonlocal):
                self.line = node.lineno
                site = self.add(node, node.lineno, error is not None, " ".join(calls))
                result.append(self.probe(site, *map(self.name, error or ())))
                error = None
            self.descend(node)
            result.append(node)
        return result

    def descend(self, node: "Any") -> None:
        kind = type(node)
        if kind in (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef):
            self.define(node)
            return
        outer = self.is_unwinding
        for field in node._fields:
            children: Any = getattr(node, field, None)
            self.is_unwinding = outer or field in ("handlers", "finalbody")
            if field in ("body", "orelse", "finalbody"):
                error = self.tested_error(node.test) if kind is ast.If and field == "body" else None
                setattr(node, field, self.block(children, error))
            elif field == "cases":
                for case in children:
                    case.body = self.block(case.body)
            elif field == "handlers":
                for handler in children:
                    site = self.add(handler, handler.lineno, True, guarded=node.lineno)
                    probe, self.line = self.probe(site, ast.Constant(..., **self.at)), handler.lineno
                    handler.body = [probe, *self.guard(self.block(handler.body), "__trial_raised__", site)]
        self.is_unwinding = outer

    def define(self, node: "Any") -> None:
        if any(dotted(getattr(d, "func", d)).rpartition(".")[2] in COMPILERS for d in node.decorator_list):
            return
        outer = self.function, self.parameters
        self.function = node.name if self.function == "<module>" else self.function + "." + node.name
        if type(node) is ast.ClassDef:  # a metaclass may see each name that the body reads, so only methods get sites
            for child in node.body:
                if type(child) in (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef):
                    self.define(child)
        else:
            self.parameters = [a.arg for a in node.args.args]
            self.scope(node)
        self.function, self.parameters = outer

    def tested_error(self, test: "Any") -> "list[str] | None":
        """Recognizes `if err`, where err is a parameter, and `if message.error()`. Both may end with `is not None`."""
        if type(test) is ast.Compare and type(test.ops[0]) is ast.IsNot and getattr(test.comparators[0], "value", 0) is None:
            test = test.left
        if type(test) is ast.Name and test.id in ("err", "error", "exc", "exception") and test.id in self.parameters:
            return [test.id]
        if type(test) is ast.Call and not test.args and type(test.func) is ast.Attribute and test.func.attr in ("error", "exception"):
            return []
        return None

    def search(self, node: "Any", calls: "list[str]") -> None:
        """Collects the notable methods that a statement names. A lambda with one gets its own site."""
        kind = type(node)
        if kind is ast.Lambda:
            calls = []
            self.search(node.body, calls)
            if calls:
                site = self.add(node.body, node.body.lineno, False, " ".join(calls))
                probe = ast.BoolOp(ast.And(), [self.expression(HAS_AGENT), self.flag(site), self.call("__trial_hit__", site)], **self.at)
                node.body = ast.BoolOp(ast.Or(), [probe, node.body], **self.at)
            return
        if kind in (ast.Name, ast.Constant, ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef):
            return
        if kind is ast.Attribute and type(node.ctx) is ast.Load and node.attr.replace("_", "").lower() in notable:
            calls.append(dotted(node))
        elif kind is ast.Call and type(node.func) is ast.Name and node.func.id in ("urlopen", "request"):
            calls.append(node.func.id)
        for field in node._fields:
            value = getattr(node, field, None)
            for child in value if type(value) is list else (value,):
                if isinstance(child, (ast.expr, ast.keyword, ast.withitem, ast.comprehension)) and field != "annotation":
                    self.search(child, calls)


def dotted(node: "Any") -> str:
    if type(node) is ast.Attribute:
        return dotted(node.value) + "." + str(node.attr)
    return str(getattr(node, "id", ""))


def rewrite(name: str, path: str, options: "dict[str, Any]") -> "CodeType | None":
    """Returns the code of a file with its sites. options are for compile. Python itself reports a file that it cannot read or parse."""
    try:
        with open(name, "rb", 0) as file:
            source = file.read()
    except OSError:
        return None
    first = len(sites)
    key = f"{sys.hexversion} {sys.flags.optimize} {first} {_imp.source_hash(0, source).hex()} {name}"
    result = recall(key) or compile_with_sites(source, name, path, first, key, options)
    if not result:
        return None
    if first != len(sites):  # another thread has loaded a file meanwhile
        return rewrite(name, path, options)
    code: CodeType = result[0]
    own = result[1]
    sites.extend([(0, 0, "")] * len(own))
    paths[name] = quote(path)
    for start in range(0, len(own), SITES_IN_MESSAGE):
        declare(paths[name], first + start, own[start : start + SITES_IN_MESSAGE])
    return code


def compile_with_sites(source: bytes, name: str, path: str, first: int, key: str, options: "dict[str, Any]") -> "Any":
    """Returns the code and its sites, or None. It keeps both for later starts."""
    rewriter = Rewriter(first)
    try:
        tree: Any = compile(source, name, "exec", ast.PyCF_ONLY_AST, dont_inherit=True, **options)
        rewriter.scope(tree)
        result = compile(tree, name, "exec", dont_inherit=True, **options), rewriter.sites
        if first + len(rewriter.sites) > MOST_SITES:
            raise ValueError("the program has too many lines")
        keep(key, result)
    except (SyntaxError, ValueError, RecursionError, MemoryError) as error:
        leave_out(path, str(error))
        return None
    return result


def declare(path: str, first: int, part: "list[tuple[int, str, bool, str, int]]") -> None:
    items, previous = [], ""
    for i, (line, function, handler, call, guarded) in enumerate(part):
        flags[first + i] = DETAILS if not line else NEW | DETAILS if handler or call else NEW
        text = f',"function":{quote(function)}' if function != previous else ""
        text += (f',"handler":true,"from":{guarded}' if handler else "") + (f',"call":{quote(call[:200])}' if call else "")
        items.append(f'{{"line":{line}{text}}}')
        previous = function
    reply = send("file", f'"path":{path},"sites":[{",".join(items)}]')
    if reply.isdigit():
        sites[first : first + len(part)] = [(int(reply), i, s[3].partition(" ")[0].rpartition(".")[0]) for i, s in enumerate(part)]
        pwrite(FLAGS_DESCRIPTOR, memoryview(flags)[first : first + len(part)], int(reply))


# Loading


def owns(path: str, library: "str | None") -> bool:
    if library and not asks_for_libraries:
        return False
    return send("owns", '"path":' + quote(path) + (',"library":' + quote(library) if library else "")) == "yes"


def library_of(path: str, module: str) -> "str | None":
    """Returns the folder of libraries that has a module, as after pip install --target."""
    if path.startswith(STANDARD_LIBRARY):
        return STANDARD_LIBRARY
    depth = module.count(".") + 1 + path.endswith("/__init__.py")
    folder, *rest = path.rsplit("/", depth)
    if folder not in installed:
        installed[folder] = installed_in(folder or "/")
    names = installed[folder]
    return folder + "/" if names is None or rest[0] in names else None


def installed_in(folder: str) -> "set[str] | None":
    """Returns the names in a folder that belong to libraries, or None for all."""
    if folder.endswith("-packages"):
        return None
    names: set[str] = set()
    try:
        for name in listdir(folder):
            if name.endswith(".dist-info"):
                with open(f"{folder}/{name}/RECORD", "rb") as file:
                    names.update(os.fsdecode(top).partition(",")[0] for top in {line.partition(b"/")[0] for line in file})
    except OSError:
        return None if names else names
    return names


class GetCode:
    """Replaces get_code of a loader. It does its work before the call, so that no error passes a frame of the agent."""

    def __init__(self, kind: "Any") -> None:
        self.original = kind.get_code

    def __get__(self, loader: "Any", kind: "Any" = None) -> "Any":
        code = module_code(loader)
        return (lambda *args, **options: code) if code else self.original.__get__(loader, kind)


@entry_point
def module_code(loader: "Any") -> "CodeType | None":
    name, module = attributes(loader).get("path"), attributes(loader).get("name")
    if type(name) is not str or type(module) is not str:
        return None
    # runpy compiles scripts without a loader, also for the children of multiprocessing. It may be frozen, so its import is not seen.
    if module == "multiprocessing.spawn" or "runpy" in sys.modules:
        vars(sys.modules.get("runpy") or __import__("runpy")).setdefault("compile", compile_script)
    path = abspath(name)
    if not owns(path, library_of(path, module)):
        return None
    if isinstance(loader, importer.SourcelessFileLoader):
        leave_out(path, NO_SOURCE)
        return None
    if any(getattr(getattr(loader, method), "__func__", None) is not usual for method, usual in LOADER_METHODS.items()):
        leave_out(path, "a custom import hook compiles it")
        return None
    return rewrite(name, path, naming(module))


def watch_archives() -> None:
    """Wraps the function by which zipimport looks for a module. It returns whether that is a package, or None."""
    zipimport: Any = __import__("zipimport")
    find = zipimport._get_module_info

    def module_info(*args: "Any", **options: "Any") -> "Any":
        is_package = find(*args, **options)
        if is_package is not None:
            found_in_archive(is_package, *args)
        return is_package

    zipimport._get_module_info = module_info


@entry_point
def found_in_archive(is_package: bool, loader: "Any", module: str, *_: "Any") -> None:
    path = abspath(f"{loader.archive}/{loader.prefix}{module.rpartition('.')[2]}{'/__init__' if is_package else ''}.py")
    if owns(path, library_of(path, module)):
        leave_out(path, "Python imports from a zip archive; unpack it")


def naming(module: str) -> "dict[str, Any]":
    """Returns the option of compile by which filters of warnings know a module."""
    return {"module": module} if sys.version_info >= (3, 15) else {}


@entry_point
def script_code(name: str, options: "dict[str, Any]") -> "CodeType | None":
    path = abspath(name)
    try:
        with open(name, "rb") as file:
            head = file.read(1000)
    except OSError:
        return None
    # Installers write such scripts for commands like gunicorn.
    launches = path.rpartition("/")[0].endswith("/bin") and (b"sys.argv[0] = " in head or b"sys.exit(" in head and head.count(b"\n") < 12)
    if not owns(path, path.rpartition("/")[0] if launches else library_of(path, "__main__")):
        return None
    if head.startswith(importer.MAGIC_NUMBER):
        leave_out(path, NO_SOURCE)
    return None if b"\0" in head else rewrite(name, path, options)


def compile_script(source: "Any", filename: "Any", mode: str, *args: "Any", **options: "Any") -> "Any":
    """Replaces compile in runpy."""
    is_plain = type(filename) is str and mode == "exec" and not args and not {"flags", "dont_inherit"} & set(options)
    return is_plain and script_code(filename, options) or builtins.compile(source, filename, mode, *args, **options)


def serve_script() -> None:
    """No hook sees the script. But the interpreter also accepts bytecode there, and Trial gives it that in place of the file."""
    name = sys.argv[0]
    if not os.path.isfile(name):
        return
    if sys.version_info >= (3, 9) and not name.startswith("/"):
        name = os.getcwd() + "/" + name
    first, code = len(sites), script_code(name, naming("__main__"))
    if code and len(sites) > first:
        path = quote("/" + abspath(name).lstrip("/"))
        send_bytes("serve", path, importer.MAGIC_NUMBER + bytes(12) + dumps(code))
        script.append((path, name, first))


def begin_script() -> None:
    path, name, _ = script.pop()
    send("serve", '"path":' + path)
    sys.modules["__main__"].__loader__ = importer.SourceFileLoader("__main__", name)


# Events


@entry_point
def hit(site: int, error: "Any" = None) -> None:
    """error is ... in an except block."""
    flag = flags[site]
    flags[site] = flag & ~NEW
    if script and script[0][2] <= site:
        begin_script()
    file, index, receiver = sites[site]
    fields = f'"file":{file},"site":{index},"flags":{flag}'
    if flag & DETAILS:
        fields += details(sys._getframe(2), sys.exc_info()[1] if error is ... else error, receiver)
    reply = send("hit", fields)
    if reply == "step":
        send("step", fields + details(sys._getframe(2), None, ""))


@entry_point
def raised(site: int) -> None:
    if flags[site] & DETAILS:
        send("raised", f'"file":{sites[site][0]},"site":{sites[site][1]},"error":{error_text(sys.exc_info()[1])}')


class ModuleGuard:
    """Is the context manager around the statements of a module."""

    def __init__(self, site: int) -> None:
        self.site = site

    def __enter__(self) -> None:
        pass

    def __exit__(self, kind: object, *_: object) -> None:
        if kind is not None:
            left(self.site, 3)


@entry_point
def left(site: int, depth: int = 2) -> None:
    """Reports an exception that leaves a function of the user, unless the caller is the user's, too."""
    frame, error = sys._getframe(depth), sys.exc_info()[1]
    caller = frame.f_back.f_code.co_filename if frame.f_back else ""
    if caller in paths or not flags[site] & DETAILS or not isinstance(error, Exception) or isinstance(error, (StopIteration, StopAsyncIteration)):
        return
    if frame.f_code.co_name == "<module>":
        ends = "process" if frame.f_globals.get("__name__") == "__main__" else ""
    elif caller.endswith("/contextlib.py"):
        ends = ""
    elif caller.endswith("/threading.py") or not caller:
        ends = "thread"
    else:
        ends = "task" if caller.endswith(("/asyncio/events.py", "/asyncio/runners.py", "/concurrent/futures/thread.py")) else "call"
    if ends:
        send("uncaught", f'"file":{sites[site][0]},"site":{sites[site][1]},"ends":"{ends}"' + details(frame, error, ""))


def frames_text(frames: "list[tuple[FrameType, int]]") -> str:
    return "[" + ",".join([f'{{"path":{paths[f.f_code.co_filename]},"line":{n or 0},"function":{quote(f.f_code.co_name)}}}' for f, n in frames]) + "]"


def is_printed_by_user(error: "Any") -> bool:
    """Reports whether str(error) may call code of the user, as it does for the key of a KeyError."""
    values = [error]
    for _, value in zip(range(MOST_PRINTED), values):
        kind = type(value)
        if any(getattr(getattr(method, "__code__", None), "co_filename", "") in paths for method in (kind.__str__, kind.__repr__)):
            return True
        if issubclass(kind, BaseException):
            values.extend((value.args, attributes(value)))
        elif hasattr(kind, "__dataclass_fields__"):
            values.append(attributes(value))
        for mapping in MAPPINGS:
            if issubclass(kind, mapping):
                values.extend((*mapping.keys(value), *mapping.values(value)))
        for container in (tuple, list, set, frozenset):
            if issubclass(kind, container):
                values.extend(container.__iter__(value))
    return len(values) > MOST_PRINTED


def error_text(error: "Any") -> str:
    kind, frames = type(error), []
    trace = error.__traceback__ if issubclass(kind, BaseException) else None
    while trace:
        if trace.tb_frame.f_code.co_filename in paths:
            frames.append((trace.tb_frame, trace.tb_lineno))
        trace = trace.tb_next
    try:
        if is_printed_by_user(error):
            message = " ".join([a for a in getattr(error, "args", ()) if type(a) is str])
        else:
            message = str(error)
    except Exception:  # noqa: BLE001
        message = ""
    return f'{{"type":{quote(kind.__name__)},"message":{quote(message[:500])},"frames":{frames_text(frames[::-1][:MOST_FRAMES])}}}'


def details(innermost: "FrameType", error: "Any", receiver: str) -> str:
    frames: list[tuple[FrameType, int]] = []
    frame: FrameType | None = innermost
    while frame and len(frames) < MOST_FRAMES:
        if frame.f_code.co_filename in paths:
            frames.append((frame, frame.f_lineno))
        frame = frame.f_back
    text = ',"frames":' + frames_text(frames)
    if error is not None:
        text += ',"error":' + error_text(error)
    values = Values()
    for frame, _ in frames[:3]:
        if frame is not innermost and frame.f_code.co_name == "<module>" and values.parts:
            break
        variables = frame.f_locals
        try:
            if receiver and frame is innermost:
                text += ',"receiver":' + quote(type_of(receiver, variables, frame.f_globals))
            for name, value in reversed(list(variables.items())):
                if name[:2] != "__":
                    values.add(value, 2)
        except Exception:  # noqa: BLE001, S110 - another thread has changed a value
            pass
        # Before Python 3.13 the frame keeps this copy of its variables, which would let objects live longer.
        code = frame.f_code
        is_shared = sys.getrefcount(variables) > 3  # the program has it from locals()
        if code.co_flags & 1 and type(variables) is dict and not is_shared:
            for name in code.co_varnames + code.co_cellvars + code.co_freevars:
                variables.pop(name, None)
    return text + values.record + ',"values":' + quote(" ".join(values.parts)[:1500])


def attributes(value: "Any") -> "Any":
    try:
        return object.__getattribute__(value, "__dict__")
    except AttributeError:
        return {}


def type_of(expression: str, variables: "Any", module: "Any") -> str:
    first, *rest = expression.split(".")
    value = variables[first] if first in variables else module.get(first)
    for name in rest:
        value = attributes(value).get(name)
    kind = type(value)
    if value is None or kind.__name__ == "lazy_import":
        return ""
    return str(attributes(value).get("__name__")) if kind is type(sys) else kind.__module__ + "." + kind.__name__


class Values:
    """Collects the texts among some values, and the place of the first record."""

    def __init__(self) -> None:
        self.parts: list[str] = []
        self.record = ""

    def add(self, value: "Any", depth: int) -> None:
        kind = type(value)
        if kind is str:
            self.parts.append(value[:200])
        elif kind is bytes:
            self.parts.append(value[:200].decode("utf-8", "replace"))
        elif not depth or len(self.parts) > 40:
            return
        elif kind is list or kind is tuple:
            for item in value[:8]:
                self.add(item, depth - 1)
        elif kind is dict:
            for _, item in zip(range(12), value.values()):
                self.add(item, depth - 1)
        elif kind.__name__ == "Message" and kind.__module__ in ("cimpl", "confluent_kafka", "confluent_kafka.cimpl"):
            self.add_fields({"topic": value.topic(), "partition": value.partition(), "offset": value.offset(), "key": value.key(), "value": value.value()}, depth)
        elif issubclass(kind, tuple) and hasattr(kind, "_fields"):
            self.add_fields(dict(zip(kind._fields, value)), depth)
        elif kind.__name__.endswith(("Record", "Message", "Event")) or hasattr(kind, "__dataclass_fields__") or "model_config" in kind.__dict__:
            self.add_fields(attributes(value), depth)

    def add_fields(self, fields: "dict[str, Any]", depth: int) -> None:
        topic, partition, offset = fields.get("topic"), fields.get("partition"), fields.get("offset")
        if not self.record and type(topic) is str and type(partition) is int and type(offset) is int:
            self.record = f',"record":{{"topic":{quote(topic)},"partition":{partition},"offset":{offset}}}'
        self.add(dict(fields), depth)


# Stacks


@entry_point
def print_tasks(*_: "Any") -> None:
    """Adds the names of the threads and the tasks of asyncio to the stacks that faulthandler has printed, in the same form."""
    lines = [f"Name {ident:#018x} {thread.name}" for ident, thread in list(getattr(sys.modules.get("threading"), "_active", {}).items())]
    for task in [t for t in __import__("gc").get_objects() if type(t).__name__ == "Task" and hasattr(t, "get_coro") and not t.done()]:
        frames, call = [], task.get_coro()
        while frame := getattr(call, "cr_frame", None) or getattr(call, "gi_frame", None):
            frames.append(f'  File "{frame.f_code.co_filename}", line {frame.f_lineno} in {frame.f_code.co_name}')
            call = getattr(call, "cr_await", None) or getattr(call, "gi_yieldfrom", None)
        lines += ["", f"Task {task.get_name()} (most recent call first):", *reversed(frames)]
    os.write(2, "\n".join(["", *lines, ""]).encode("utf-8", "replace"))


# Start


@entry_point
def start() -> None:
    global asks_for_libraries
    notable.update(send("hello", f'"signal":{STACK_SIGNAL}').split())
    if not notable:
        return
    try:
        signals.signal(STACK_SIGNAL, print_tasks)
    except ValueError:
        # Trial would write to the flags of a subinterpreter after its end.
        leave_out("code in subinterpreters", "Trial instruments only the main interpreter, and stall reports omit the stacks of the others")
        return
    vars(builtins).update(__trial__=flags, __trial_hit__=hit, __trial_raised__=raised, __trial_left__=left, __trial_module__=ModuleGuard)
    __import__("faulthandler").register(STACK_SIGNAL, 2, all_threads=True, chain=True)
    asks_for_libraries = send("settings", '"path":""') != "guess"
    for kind in (importer.SourceFileLoader, importer.SourcelessFileLoader):
        kind.get_code = GetCode(kind)
    watch_archives()
    serve_script()
