internal import Primitives
internal import Program

StringRuntime.requireByteComparison()
runProgram()
