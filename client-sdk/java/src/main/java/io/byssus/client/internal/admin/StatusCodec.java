package io.byssus.client.internal.admin;

import io.byssus.client.admin.NamespaceDescription;
import io.byssus.client.status.CallerRates;
import io.byssus.client.status.HealthReport;
import io.byssus.client.status.HealthReport.Finding;
import io.byssus.client.status.HealthReport.Severity;
import io.byssus.client.status.NamespaceRates;
import io.byssus.client.status.TrafficSample;
import io.byssus.proto.admin.v1.CheckHealthResponse;
import io.byssus.proto.admin.v1.DescribeNamespaceResponse;
import io.byssus.proto.admin.v1.GetTrafficResponse;
import io.byssus.proto.admin.v1.HealthFinding;
import io.byssus.proto.admin.v1.ListNamespacesResponse;
import io.byssus.proto.admin.v1.Namespace;
import io.byssus.proto.admin.v1.NamespaceTraffic;
import io.byssus.proto.admin.v1.Traffic;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/** Converts the responses about health and traffic. */
public final class StatusCodec {
  private StatusCodec() {}

  public static HealthReport health(CheckHealthResponse response) {
    return new HealthReport(
        response.getHealthy(),
        response.getFindingsList().stream().map(StatusCodec::finding).toList(),
        response.hasBackups()
            ? Optional.of(BackupCodec.status(response.getBackups()))
            : Optional.empty());
  }

  private static Finding finding(HealthFinding finding) {
    Severity severity =
        switch (finding.getSeverity()) {
          case FAULT -> Severity.FAULT;
          case RISK -> Severity.RISK;
          case NOTE, SEVERITY_UNSPECIFIED, UNRECOGNIZED -> Severity.NOTE;
        };
    return new Finding(severity, finding.getProblem(), finding.getRemedy());
  }

  public static List<TrafficSample> traffic(GetTrafficResponse response) {
    return traffic(response.getSamplesList());
  }

  /** Converts the samples of the cluster or of a namespace. */
  public static List<TrafficSample> traffic(List<io.byssus.proto.admin.v1.TrafficSample> samples) {
    return samples.stream()
        .map(
            each ->
                new TrafficSample(
                    Instant.ofEpochMilli(each.getEndMs()),
                    traffic(each.getReads()),
                    traffic(each.getWrites())))
        .toList();
  }

  private static TrafficSample.Traffic traffic(Traffic traffic) {
    return new TrafficSample.Traffic(
        traffic.getPerSecond(),
        traffic.getFailedPerSecond(),
        traffic.hasP50Ms() ? OptionalDouble.of(traffic.getP50Ms()) : OptionalDouble.empty(),
        traffic.hasP99Ms() ? OptionalDouble.of(traffic.getP99Ms()) : OptionalDouble.empty());
  }

  /** The namespaces of a page, with their sizes if the page has them. */
  public static List<NamespaceDescription> namespaces(ListNamespacesResponse page) {
    List<NamespaceDescription> all = new ArrayList<>();
    for (Namespace namespace : page.getNamespacesList()) {
      var described = DescribeNamespaceResponse.newBuilder().setNamespace(namespace);
      if (page.containsUsage(namespace.getNamespaceId())) {
        described.setSizes(page.getUsageOrThrow(namespace.getNamespaceId()).getSizes());
      }
      all.add(NamespaceCodec.description(described.build()));
    }
    return all;
  }

  /** Converts the traffic of a namespace's callers. */
  public static Stream<CallerRates> callers(NamespaceTraffic namespace) {
    return namespace.getCallersList().stream()
        .map(
            each ->
                new CallerRates(
                    namespace.getNamespace(),
                    each.getCaller(),
                    each.getReadsPerSecond(),
                    each.getWritesPerSecond(),
                    each.getUnitsPerSecond(),
                    each.getThrottledPerSecond()));
  }

  /** Converts the traffic of a namespace. */
  public static NamespaceRates load(NamespaceTraffic each) {
    return new NamespaceRates(
        each.getNamespace(),
        traffic(each.getReads()),
        traffic(each.getWrites()),
        each.getReads().getBytesPerSecond(),
        each.getWrites().getBytesPerSecond(),
        each.getThrottledPerSecond());
  }
}
