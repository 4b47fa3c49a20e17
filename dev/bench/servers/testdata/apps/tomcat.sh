home=/usr/share/tomcat10
mkdir -p conf temp webapps/ROOT
cp $home/skel/conf/web.xml $home/skel/conf/catalina.properties conf
cp "$APPS/orders.jsp" webapps/ROOT
cat >conf/server.xml <<END
<Server port="-1">
  <Service name="shop">
    <Connector address="127.0.0.1" port="${ADDRESS#*:}" compression="on"/>
    <Engine name="shop" defaultHost="localhost">
      <Host name="localhost" appBase="webapps" autoDeploy="false"/>
    </Engine>
  </Service>
</Server>
END

# The JVM starts before its limit is set, so it can't derive the number of CPUs from that limit.
exec java -Xmx256m -XX:ActiveProcessorCount=1 -cp $home/bin/bootstrap.jar:$home/bin/tomcat-juli.jar \
	-Dcatalina.home=$home -Dcatalina.base="$PWD" org.apache.catalina.startup.Bootstrap start
