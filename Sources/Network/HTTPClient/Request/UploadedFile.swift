internal import CCurl
internal import Glibc
internal import HTTPClientAPI
internal import Primitives

/// A file as the body of a request. libcurl reads it while it sends, so it need not fit into memory.
package final class UploadedFile: @unchecked Sendable {
  // Unchecked because one transfer at a time uses the stream.
  private let stream: UnsafeMutablePointer<FILE>
  package let count: Int

  /// Nil unless the descriptor is that of a regular file. The caller may close it afterwards.
  package init?(descriptor: Int32) {
    var status = stat()
    guard fstat(descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFREG,
      let stream = fdopen(fcntl(descriptor, F_DUPFD_CLOEXEC, 0), "r")
    else { return nil }
    self.stream = stream
    count = Int(status.st_size)
  }

  deinit { fclose(stream) }

  func attach(to handle: EasyHandle) throws(HTTPClientError) {
    rewind(stream)
    // Without fields and without a function that reads, libcurl calls fread(3) with this stream.
    guard coffer_curl_set_pointer(handle.pointer, CURLOPT_POSTFIELDS, nil) == CURLE_OK,
      coffer_curl_set_pointer(handle.pointer, CURLOPT_READDATA, stream) == CURLE_OK,
      coffer_curl_set_size(handle.pointer, CURLOPT_POSTFIELDSIZE_LARGE, curl_off_t(count)) == CURLE_OK
    else { throw HTTPClientError(.invalidRequest, "libcurl cannot send a file") }
  }
}
