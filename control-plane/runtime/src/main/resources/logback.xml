<!-- Every process' log: standard error, one line an event, with the request id where there is one.
     BYSSUS_LOG_LEVEL (environment or -D) sets how much Byssus itself says. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>

  <conversionRule conversionWord="requestId" class="io.byssus.runtime.RequestIdConverter"/>

  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <charset>UTF-8</charset>
      <pattern>%d{"yyyy-MM-dd'T'HH:mm:ss.SSS'Z'",UTC} %-5level [%thread] %logger{0} %replace(%msg){'[\r\n]+',' | '}%requestId%replace( %kvp){'^ $',''}%replace(%replace( %ex){'[\r\n]+\t?(?=.)',' | '}){'\s+$',''}%nopex%n</pattern>
    </encoder>
  </appender>

  <logger name="io.byssus" level="${BYSSUS_LOG_LEVEL:-INFO}"/>

  <!-- They warn of what is ordinary when single processes come and go. -->
  <logger name="org.apache.kafka" level="ERROR"/>
  <logger name="kafka" level="ERROR"/>
  <logger name="io.grpc" level="ERROR"/>
  <logger name="com.alipay.sofa.jraft.core.NodeImpl" level="ERROR"/>

  <!-- They complain of each new topic and each snapshot. -->
  <logger name="org.apache.kafka.clients.admin.internals.PartitionLeaderStrategy" level="OFF"/>
  <logger name="io.debezium.snapshot" level="ERROR"/>

  <root level="WARN">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
