"""Serves STS's GetCallerIdentity on loopback, and verifies each signature with botocore.

Arguments: the secret access key, the Region, and the caller's ARN. Prints the port.
"""

import re
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer

# Only LocalStack's Python environment has botocore.
from botocore import auth, awsrequest, credentials  # type: ignore[import-not-found]

SECRET_KEY, REGION, ARN = sys.argv[1:]
IDENTITY = f"""<GetCallerIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/">
<GetCallerIdentityResult>
<Arn>{ARN}</Arn><UserId>AROAEXAMPLE:function</UserId><Account>{ARN.split(":")[4]}</Account>
</GetCallerIdentityResult>
</GetCallerIdentityResponse>"""
REFUSAL = "<ErrorResponse><Error><Code>SignatureDoesNotMatch</Code></Error></ErrorResponse>"


class Handler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        valid = self.is_signed(self.rfile.read(int(self.headers["Content-Length"])))
        self.send_response(200 if valid else 403)
        self.send_header("Content-Type", "text/xml")
        self.end_headers()
        self.wfile.write((IDENTITY if valid else REFUSAL).encode())

    def is_signed(self, body: bytes) -> bool:
        fields = dict(re.findall(r"(\w+)=([^, ]+)", self.headers["Authorization"]))
        headers = {name: self.headers[name] for name in fields["SignedHeaders"].split(";")}
        request = awsrequest.AWSRequest("POST", f"https://{self.headers['Host']}{self.path}", headers, body)
        request.context["timestamp"] = self.headers["X-Amz-Date"]
        signer = auth.SigV4Auth(credentials.Credentials("unused", SECRET_KEY), "sts", REGION)
        expected = signer.signature(signer.string_to_sign(request, signer.canonical_request(request)), request)
        return bool(fields["Signature"] == expected)


if __name__ == "__main__":
    server = HTTPServer(("127.0.0.1", 0), Handler)
    print(server.server_port, flush=True)
    server.serve_forever()
