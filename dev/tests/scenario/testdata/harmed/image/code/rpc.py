"""A gRPC server. A request is its work in ms."""
import concurrent.futures

import grpc

from work import work


def respond(ms, _):
    work(float(ms))
    return b"the answer"


server = grpc.server(concurrent.futures.ThreadPoolExecutor(8))
server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler("a", {"b": grpc.unary_unary_rpc_method_handler(respond)})])
server.add_insecure_port("0.0.0.0:8080")
server.start()
server.wait_for_termination()
